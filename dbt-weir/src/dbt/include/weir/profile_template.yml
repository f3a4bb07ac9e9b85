fixed:
  type: weir
prompts:
  host:
    default: 127.0.0.1
    hint: a node of the network
  port:
    default: 9347
    type: int
  user:
    default: weir
  password:
    default: ""
    hint: none for weir dev
    hide_input: true
  schema:
    hint: the schema in which dbt creates relations
  threads:
    default: 4
    type: int
