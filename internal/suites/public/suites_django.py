"""Settings and test runner for Django's test suite."""
import os
import unittest

import outcomes
from django.test.runner import DiscoverRunner

DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": os.environ["PGHOST"],
        "PORT": os.environ["PGPORT"],
        "USER": os.environ["PGUSER"],
        "NAME": os.environ["PGDATABASE"],
        "TEST": {"NAME": os.environ["PGDATABASE"]},  # used with --keepdb, since the database is already fresh
    },
    "other": {"ENGINE": "django.db.backends.sqlite3"},
}
SECRET_KEY = "django_tests_secret_key"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
USE_TZ = False
TEST_RUNNER = "suites_django.Runner"


class Result(unittest.TextTestResult):
    def startTest(self, test):
        super().startTest(test)
        self.suites_failed = False
        outcomes.begin()

    def stopTest(self, test):
        outcomes.end()
        super().stopTest(test)

    def _failed(self, test, err):
        if not self.suites_failed:
            self.suites_failed = True
            outcomes.write(test.id(), "fail", err[1], self._exc_info_to_string(err, test))

    def addSuccess(self, test):
        super().addSuccess(test)
        if not self.suites_failed:
            outcomes.write(test.id(), "pass")

    def addError(self, test, err):
        super().addError(test, err)
        self._failed(test, err)

    def addFailure(self, test, err):
        super().addFailure(test, err)
        self._failed(test, err)

    def addSubTest(self, test, subtest, err):
        super().addSubTest(test, subtest, err)
        if err is not None:
            self._failed(test, err)

    def addSkip(self, test, reason):
        super().addSkip(test, reason)
        outcomes.write(test.id(), "skip")

    def addExpectedFailure(self, test, err):
        super().addExpectedFailure(test, err)
        outcomes.write(test.id(), "skip")


class Runner(DiscoverRunner):
    def get_resultclass(self):
        return Result
