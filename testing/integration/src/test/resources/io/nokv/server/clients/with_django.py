import io

import django
from django.conf import settings
from steps import *

settings.configure(USE_TZ=True, TIME_ZONE="UTC", DATABASES={"default": {
    "ENGINE": "django.db.backends.postgresql",
    "OPTIONS": {"options": "-c nokv.dialect=postgresql"},
    **{key: os.environ["PG" + name] for key, name in (
        ("NAME", "DATABASE"), ("USER", "USER"), ("PASSWORD", "PASSWORD"), ("HOST", "HOST"), ("PORT", "PORT"))}}})
django.setup()

from django.core import management
from django.db import IntegrityError, ProgrammingError, connection, models, transaction
from django.db.models import Avg, Case, Count, Exists, F, Max, OuterRef, Q, Subquery, Sum, When, Window, functions


class File(models.Model):
    path = models.TextField(primary_key=True)
    type = models.TextField(default="FILE")
    size = models.BigIntegerField(default=0)
    mode = models.IntegerField(default=0o644)
    mtime = models.DateTimeField(default=MTIME_OF_B)
    xattrs = models.JSONField(default=dict)

    class Meta:
        app_label = "catalog"
        db_table = "files"
        managed = False


data = File.objects.filter(path__startswith="/data/").order_by("path")
out = File.objects.filter(path__startswith="/out/").order_by("path")


def paths(files):
    return [file.path for file in files]


@step
def connect():
    connection.ensure_connection()
    assert connection.is_usable()


@step
def reflect():
    text = io.StringIO()
    with connection.cursor() as cursor:
        cursor.execute("CREATE TABLE inspected AS SELECT path, xattrs FROM files")
        try:
            management.call_command("inspectdb", "inspected", stdout=text)
            names = connection.introspection.table_names()
        finally:
            cursor.execute("DROP TABLE inspected")
    assert "Unable to inspect" not in text.getvalue(), text.getvalue()
    assert "    xattrs = models.JSONField(" in text.getvalue(), text.getvalue()
    assert "inspected" in names and "files" not in names, names


@step
def read():
    equal(MTIME_OF_B, File.objects.get(pk="/data/b").mtime)
    equal(["/data/b", "/data/c"], paths(data.filter(Q(size__gt=100) | Q(path__iendswith="B"))))
    equal(["/data/b"], paths(data.filter(mtime__year=2026, mtime__month=2, mtime__date=MTIME_OF_B.date(), path__regex="b$")))
    equal(["/data/b"], paths(data[1:2]))
    equal(3, len(list(data.iterator(chunk_size=2))))
    equal({"files": 3, "bytes": 321, "mean": 107.0, "large": 2}, data.aggregate(
        files=Count("*"), bytes=Sum("size"), mean=Avg("size"), large=Count("path", filter=Q(size__gt=1))))
    equal([(384, 20), (420, 300)], list(data.values_list("mode").annotate(Max("size")).order_by("mode")))
    equal([1, 2, 3], [row["month"].month for row in data.values(month=functions.TruncMonth("mtime"))])
    equal([3, 2, 1], [file.rank for file in data.annotate(rank=Window(functions.RowNumber(), order_by="-size"))])
    equal(["/data/c"], paths(data.annotate(rank=Window(functions.Rank(), order_by="-size")).filter(rank=1)))
    equal(["/data/a"], paths(data.filter(Exists(data.filter(mode=OuterRef("mode"), size__gt=OuterRef("size"))))))
    equal(["/data/c"], paths(data.filter(size=Subquery(data.order_by("-size").values("size")[:1]))))
    equal([0, 1, 1], [file.large for file in data.annotate(large=Case(When(size__gt=1, then=1), default=0))])
    equal([384, 420], [file.mode for file in data.order_by("mode").distinct("mode")])
    equal(datetime.timedelta(0), data.annotate(age=F("mtime") - MTIME_OF_B).get(pk="/data/b").age)
    assert isinstance(data.annotate(age=functions.Now() - F("mtime")).first().age, datetime.timedelta)


@step
def write():
    file = File.objects.create(path="/out/p", xattrs={"user.label": "cat", "user.epoch": 3})
    file.size = 7
    file.save()
    File(path="/out/q").save()
    File.objects.bulk_create([File(path="/out/r"), File(path="/out/s", size=2)])
    File.objects.bulk_create([File(path="/out/s", size=5)], update_conflicts=True, unique_fields=["path"], update_fields=["size"])
    File.objects.bulk_update([File(path="/out/q", size=3), File(path="/out/r", size=4)], ["size"])
    equal(False, File.objects.get_or_create(path="/out/p")[1])
    equal(False, File.objects.update_or_create(path="/out/q", defaults={"mode": 0o600})[1])
    equal(4, out.update(size=F("size") + 1))
    equal([8, 4, 5, 6], [file.size for file in out.all()])
    equal(["/out/p"], paths(out.filter(xattrs__contains={"user.epoch": 3}, xattrs__has_key="user.label", **{"xattrs__user.label": "cat"})))
    with transaction.atomic():
        claimed = out.select_for_update(skip_locked=True).first()
        claimed.delete()
    equal(2, out.filter(size__gt=4).delete()[0])
    equal(["/out/q"], paths(out.all()))


@step
def savepoint():
    def duplicate():
        with transaction.atomic():
            File.objects.create(path="/out/undone")
            File.objects.create(path="/out/kept")

    with transaction.atomic():
        File.objects.create(path="/out/kept")
        failure(IntegrityError, duplicate)
    equal(["/out/kept", "/out/q"], paths(out.all()))


@step
def typo():
    assert "nickname" in str(failure(ProgrammingError, lambda: connection.cursor().execute(TYPO)))
