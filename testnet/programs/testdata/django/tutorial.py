"""Follows Django's tutorial: a project, the polls application, its migrations and the admin site.

It runs in an empty directory, and takes the server from libpq's variables.
"""

import datetime
import os
import shutil
import subprocess
import sys
from pathlib import Path

import django

HERE = Path(__file__).parent
SETTINGS = """
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "weir"}}
INSTALLED_APPS += ["django.contrib.postgres", "polls"]
ALLOWED_HOSTS = ["testserver"]
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
"""


def manage(*args: str) -> None:
    print("$", *args, flush=True)
    subprocess.run([sys.executable, "manage.py", *args], check=True)


def use_models() -> None:
    from django.contrib.auth.models import User
    from django.db.models import F, Sum
    from django.test import Client
    from polls.models import Choice, Question

    published = datetime.datetime(2026, 2, 26, 13, tzinfo=datetime.UTC)
    question = Question.objects.create(question_text="What's up?", pub_date=published)
    for text in "Not much", "The sky", "Just hacking again":
        question.choice_set.create(choice_text=text)
    question.choice_set.filter(choice_text__startswith="Just").delete()
    Choice.objects.filter(question__pub_date__year=2026).update(votes=F("votes") + 1)
    print(list(Question.objects.annotate(total=Sum("choice__votes")).values()))

    client = Client()
    client.force_login(User.objects.create_superuser("admin"))
    for page in "/admin/", "/admin/auth/user/?q=adm", "/admin/auth/user/1/change/":
        print(page, client.get(page).status_code)


def main() -> None:
    for command in ["startproject", "mysite", "."], ["startapp", "polls"]:
        subprocess.run([sys.executable, "-m", "django", *command], check=True)
    with Path("mysite/settings.py").open("a") as settings:
        settings.write(SETTINGS)
    shutil.copy(HERE / "first_models.py", "polls/models.py")
    manage("makemigrations", "polls")
    manage("migrate")
    sys.path.insert(0, ".")
    os.environ["DJANGO_SETTINGS_MODULE"] = "mysite.settings"
    django.setup()
    use_models()

    shutil.copy(HERE / "second_models.py", "polls/models.py")
    manage("makemigrations", "polls", "--name", "second")
    manage("migrate")
    manage("makemigrations", "--check")
    manage("migrate")
    manage("inspectdb", "polls_question", "polls_choice", "auth_user", "django_admin_log")
    manage("dumpdata", "polls")
    print()
    manage("migrate", "polls", "0001")
    manage("migrate", "polls", "zero")
    manage("flush", "--no-input")


main()
