"""Prints records from Confluent's serializers in the format of Record.java.

The argument is the URL of a Schema Registry.
"""

import base64
import datetime as dt
import json
import sys
import uuid
from decimal import Decimal

import order_pb2
from confluent_kafka.schema_registry import (
    Schema,
    SchemaReference,
    SchemaRegistryClient,
)
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

registry = SchemaRegistryClient({"url": sys.argv[1]})
AT = dt.datetime(2026, 3, 1, 8, 30, 0, 123456, dt.UTC)


def record(name, **fields):
    fields = [{"name": k, "type": v} for k, v in fields.items()]
    return json.dumps({"type": "record", "name": name, "fields": fields})


def logical(base, name, **more):
    return {"type": base, "logicalType": name, **more}


def emit(topic, key, serializer, value):
    key = AvroSerializer(registry, '"long"')(key, SerializationContext(topic, MessageField.KEY))
    if value is not None:
        value = serializer(value, SerializationContext(topic, MessageField.VALUE))
    print(topic, *(base64.b64encode(b).decode() if b else "-" for b in (key, value)))


registry.register_schema("place", Schema(record("Place", city="string"), "AVRO"))
first = {"id": "long", "price": logical("bytes", "decimal", precision=20, scale=2)}
second = record(
    "Order",
    **first,
    at=logical("long", "timestamp-micros"),
    day=["null", logical("int", "date")],
    ref=logical("string", "uuid"),
    state={"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]},
    extra=["null", "long", "Place", {"type": "map", "values": "double"}],
    counts={"type": "array", "items": "int"},
)
old = AvroSerializer(registry, record("Order", **first))
new = AvroSerializer(registry, Schema(second, "AVRO", [SchemaReference("Place", "place", 1)]))
emit("avro", 1, old, {"id": 1, "price": Decimal("-123456789012345678.90")})
for n, extra in enumerate([("Place", {"city": "Köln"}), 2**62 + 1, {"x": 0.1}, None], 2):
    order = {"id": n, "price": Decimal("1.28"), "at": AT, "day": dt.date(1969, 12, 31)}
    more = {"ref": uuid.UUID(int=n), "state": "PAID", "extra": extra, "counts": [n, -1]}
    emit("avro", n, new, order | more)
emit("avro", 5, new, None)

protobuf = ProtobufSerializer(order_pb2.Shop.Order, registry, {"use.deprecated.format": False})
order = order_pb2.Shop.Order(id=1, big=2**64 - 1, state="PAID", counts=[1, -1], note="")
order.at.FromDatetime(AT)
order.took.FromTimedelta(dt.timedelta(seconds=-1.5))
order.place.city = "Köln"
order.weight.value = 0.1
order.labels["k"] = 5
emit("protobuf", 1, protobuf, order)
emit("protobuf", 2, protobuf, order_pb2.Shop.Order(id=2))

draft = "http://json-schema.org/draft-07/schema#"
plain = JSONSerializer(json.dumps({"$schema": draft, "title": "Order", "type": "object"}), registry)
emit("json", 1, plain, {"id": 1, "price": 12.5, "at": AT.isoformat()})
