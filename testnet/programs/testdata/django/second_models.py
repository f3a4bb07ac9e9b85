from django.contrib.postgres.fields import ArrayField
from django.db import models


class Question(models.Model):
    question_text = models.CharField(db_index=True)
    pub_date = models.DateTimeField("date published")
    tags = ArrayField(models.CharField(), default=list)
    details = models.JSONField(null=True)
    prize = models.DecimalField(max_digits=12, decimal_places=2, db_default=0)


class Choice(models.Model):
    question = models.ForeignKey(Question, on_delete=models.CASCADE)
    choice_text = models.CharField(max_length=300)
    votes = models.PositiveBigIntegerField(default=0)

    class Meta:
        unique_together = (("question", "choice_text"),)
