"""Creates a Django application in the directory that the argument names, and runs it beside Django's own applications."""
import decimal
import io
import json
import pathlib

import django
from django.conf import settings
from steps import *

APP = pathlib.Path(sys.argv[1], "labels")
(APP / "migrations").mkdir(parents=True)
(APP / "__init__.py").touch()
(APP / "migrations" / "__init__.py").touch()
(APP / "models.py").write_text("""
import uuid
from django.db import models

class Kind(models.Model):
    id = models.AutoField(primary_key=True)
    name = models.SlugField(unique=True)
    parent = models.ForeignKey("self", models.SET_NULL, null=True)

class Image(models.Model):
    path = models.TextField(unique=True)
    token = models.UUIDField(default=uuid.uuid4)
    owner = models.ForeignKey("auth.User", models.PROTECT, null=True)
    meta = models.JSONField(default=dict)
    taken = models.DateTimeField(null=True)
    tags = models.ManyToManyField(Kind)

class Box(models.Model):
    image = models.ForeignKey(Image, models.CASCADE)
    kind = models.ForeignKey(Kind, models.DO_NOTHING)
    width = models.PositiveSmallIntegerField(default=1)
    score = models.DecimalField(max_digits=3, decimal_places=2, null=True)

    class Meta:
        unique_together = [("image", "kind", "width")]
        indexes = [models.Index(fields=["kind", "-score"], name="by_score")]
""")
SECOND_MIGRATION = """
from django.db import migrations, models

class Migration(migrations.Migration):
    dependencies = [("labels", "0001_initial")]
    operations = [
        migrations.AlterField("kind", "id", models.BigAutoField(primary_key=True)),
        migrations.AddField("box", "checker", models.ForeignKey("auth.User", models.SET_NULL, null=True)),
        migrations.AddField("box", "note", models.CharField(max_length=9, default="none")),
        migrations.AlterField("box", "note", models.TextField(null=True)),
        migrations.RenameIndex("box", new_name="best_first", old_name="by_score"),
        migrations.RenameField("kind", "parent", "broader"),
        migrations.RenameModel("Image", "Photo"),
        migrations.AlterUniqueTogether("box", set()),
        migrations.AddConstraint("box", models.CheckConstraint(condition=models.Q(score__lte=1), name="probable")),
        migrations.RemoveField("photo", "owner"),
    ]
"""
sys.path.insert(0, sys.argv[1])
settings.configure(
    USE_TZ=True, SECRET_KEY="test", DEFAULT_AUTO_FIELD="django.db.models.BigAutoField", SITE_ID=1,
    INSTALLED_APPS=["django.contrib." + name for name in ("contenttypes", "auth", "admin", "sessions", "sites")] + ["labels"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}})
django.setup()

from django.contrib.auth.models import Group, Permission, User
from django.contrib.sessions.backends.db import SessionStore
from django.core import management
from django.db import IntegrityError, connection, transaction
from django.db.models import Avg, Count, Exists, F, OuterRef, Q, Subquery, functions
from labels.models import Box, Image, Kind

TAKEN = "2026-02-02T12:30:00.123456+00:00"


def command(*arguments, **options):
    out = io.StringIO()
    management.call_command(*arguments, stdout=out, **options)
    return out.getvalue()


def load(*objects):
    fixture = APP / "fixture.json"
    fixture.write_text(json.dumps([{"model": "labels." + model, "pk": pk, "fields": fields} for model, pk, fields in objects]))
    command("loaddata", str(fixture))


@step
def migrate():
    command("makemigrations", "labels")
    command("migrate")
    assert "No migrations to apply" in command("migrate")


@step
def loaddata():
    load(("box", 1, {"image": 5, "kind": 2, "score": "0.50"}), ("box", 2, {"image": 5, "kind": 1, "score": "1.00"}),
         ("image", 5, {"path": "/a.jpg", "tags": [1, 2], "meta": {"iso": 100}, "taken": TAKEN}),
         ("kind", 2, {"name": "cat", "parent": 1}), ("kind", 1, {"name": "pet"}))
    failure(IntegrityError, lambda: load(("box", 3, {"image": 99, "kind": 1})))
    equal(6, Image.objects.create(path="/b.jpg").pk)
    equal(6, len(json.loads(command("dumpdata", "labels"))))


@step
def query():
    equal("pet", Box.objects.select_related("kind__parent").get(pk=1).kind.parent.name)
    images = Image.objects.order_by("path")
    equal([2, 0], [len(image.tags.all()) for image in images.prefetch_related("tags")])
    equal([(2, decimal.Decimal("0.75")), (0, None)], [(each.n, each.mean) for each in images.annotate(n=Count("box"), mean=Avg("box__score"))])
    boxes = Box.objects.filter(image=OuterRef("pk"))
    equal("/b.jpg", images.get(~Exists(boxes)).path)
    equal(["pet", None], list(images.values_list(Subquery(boxes.order_by("-score").values("kind__name")[:1]), flat=True)))
    equal(1, images.filter(Q(meta__iso__gte=100) | Q(tags__name__icontains="C_T"), taken__year=2026).distinct().count())
    equal(datetime.date(2026, 2, 2), images.values_list(functions.TruncDate("taken"), flat=True).first())
    equal(TAKEN, next(images.iterator()).taken.isoformat())


@step
def write():
    user = User.objects.create_user("ada")
    group, _ = Group.objects.get_or_create(name="labellers")
    group.permissions.set(Permission.objects.filter(content_type__app_label="labels"))
    user.groups.add(group)
    assert user.has_perm("labels.add_box")
    session = SessionStore()
    session["user"] = user.pk
    session.save()
    equal(user.pk, SessionStore(session.session_key)["user"])
    with transaction.atomic():
        image, _ = Image.objects.update_or_create(path="/b.jpg", defaults={"owner": user})
        boxes = Box.objects.bulk_create(Box(image=image, kind_id=1, width=width) for width in range(5))
        for box in boxes:
            box.score = decimal.Decimal(box.width) / 10
        Box.objects.bulk_update(boxes, ["score"])
        equal(2, Box.objects.filter(image__owner=user, score__gt=0.2).update(width=F("width") + 10))
    equal(6, image.delete()[0])


@step
def violate():
    error = failure(IntegrityError, transaction.atomic(lambda: Box.objects.create(image_id=99, kind_id=1)))
    assert error.__cause__.diag.constraint_name.startswith("labels_box_image_id"), error
    failure(IntegrityError, Kind.objects.get(name="cat").delete)
    failure(IntegrityError, lambda: Kind.objects.create(name="cat"))
    equal(2, Box.objects.count())


@step
def alter():
    (APP / "migrations" / "0002_change.py").write_text(SECOND_MIGRATION)
    command("migrate")
    equal(2, Box.objects.count())
    failure(IntegrityError, lambda: Box.objects.update(image_id=99))


@step
def inspect():
    model = command("inspectdb", "labels_box")
    assert "image = models.ForeignKey('LabelsPhoto'" in model, model
    command("migrate", "labels", "0001")


@step
def flush():
    command("flush", interactive=False)
    equal((0, 1), (Box.objects.count(), Kind.objects.create(name="first").pk))


@step
def unmigrate():
    for app in ("labels", "contenttypes", "sessions", "sites"):
        command("migrate", app, "zero")
    equal(["django_migrations"], connection.introspection.table_names())
