DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "weir"}}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes"]
SECRET_KEY = "test"
