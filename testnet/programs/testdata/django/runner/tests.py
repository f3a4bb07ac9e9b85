"""Has one test of each kind: Django rolls back the first, and truncates after the second."""

from django.contrib.auth.models import Group
from django.db import connection
from django.test import TestCase, TransactionTestCase


class RolledBack(TestCase):
    @classmethod
    def setUpTestData(cls) -> None:
        Group.objects.create(name="staff")

    def test_fixture(self) -> None:
        Group.objects.create(name="guests")
        assert Group.objects.count() == 2


class Committed(TransactionTestCase):
    def test_database(self) -> None:
        Group.objects.create(name="staff")
        with connection.cursor() as cursor:
            cursor.execute("SELECT current_database(), count(*) FROM auth_group")
            assert cursor.fetchall() == [("test_weir", 1)]
