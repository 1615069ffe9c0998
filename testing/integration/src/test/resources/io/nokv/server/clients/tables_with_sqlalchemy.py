import decimal
import sys
import uuid
import warnings

import sqlalchemy as sa
from sqlalchemy import orm
from sqlalchemy.dialects import postgresql
from steps import *

# SQLAlchemy only warns about a type or a constraint that it cannot reflect.
warnings.simplefilter("error", sa.exc.SAWarning)
engine = sa.create_engine(URL.replace("postgresql", "postgresql+" + sys.argv[1], 1))
RUN = uuid.UUID("f81d4fae-7dec-11d0-a765-00a0c91e6bf6")


class Base(orm.DeclarativeBase):
    pass


class Box(Base):
    __tablename__ = "boxes"
    __table_args__ = (sa.UniqueConstraint("path", "label", name="one_label"), sa.CheckConstraint("width > 0", name="wide"),
                      {"comment": "Bounding boxes"})
    id = sa.Column(sa.Integer, primary_key=True)
    path = sa.Column(sa.Text, nullable=False, index=True, comment="The image")
    label = sa.Column(sa.String(20), nullable=False, server_default="none")
    width = sa.Column(sa.Numeric(6, 2))
    details = sa.Column(postgresql.JSONB)
    corners = sa.Column(sa.ARRAY(sa.Integer))
    created = sa.Column(sa.DateTime(timezone=True), server_default=sa.func.now())


runs = sa.Table("runs", Base.metadata,
                sa.Column("number", sa.BigInteger, sa.Identity(always=True, start=10, increment=5)),
                sa.Column("day", sa.Date), sa.Column("run", sa.Uuid), sa.Column("done", sa.Boolean), sa.Column("log", sa.LargeBinary),
                sa.PrimaryKeyConstraint("run", "day"))
sa.Index("by_number", runs.c.number, runs.c.day, unique=True)


def own_tables(connectable):
    return sorted(set(sa.inspect(connectable).get_table_names()) & {"boxes", "runs"})


@step
def create_all():
    with engine.begin() as connection:
        Base.metadata.create_all(connection)
        equal((["boxes", "runs"], []), (own_tables(connection), own_tables(engine)))
    Base.metadata.create_all(engine)
    equal(["boxes", "runs"], own_tables(engine))


@step
def write():
    with orm.Session(engine) as session:
        boxes = [Box(path="/data/a", width=1, details={"by": "ada"}, corners=[1, 2]), Box(path="/data/b", width=2, details={}, corners=[])]
        session.add_all(boxes)
        session.commit()
        assert boxes[0].id < boxes[1].id and boxes[0].created.tzinfo
        equal(("none", {"by": "ada"}, [1, 2]), (boxes[0].label, boxes[0].details, boxes[0].corners))
        boxes[0].width = decimal.Decimal("2.5")
        session.delete(boxes[1])
        session.commit()
    with engine.begin() as connection:
        connection.execute(postgresql.insert(Box).values(path="/data/a").on_conflict_do_update(
            index_elements=["path", "label"], set_={"width": Box.width + 1}))
        equal([("/data/a", decimal.Decimal("3.50"))], connection.execute(sa.select(Box.path, Box.width)).all())
        equal((10, RUN), connection.execute(
            runs.insert().values(run=RUN, day=MTIME_OF_B.date(), log=b"\0").returning(runs.c.number, runs.c.run)).one())


@step
def violate():
    for values, name in (({"path": "/data/a"}, "one_label"), ({"path": "/data/c", "width": 0}, "wide"), ({"path": None}, "path")):
        with engine.connect() as connection:
            assert name in str(failure(sa.exc.IntegrityError, lambda: connection.execute(sa.insert(Box).values(values))).orig)


@step
def reflect():
    inspector = sa.inspect(engine)
    columns = {column["name"]: column for column in inspector.get_columns("boxes")}
    equal(["INTEGER", "TEXT", "VARCHAR(20)", "NUMERIC(6, 2)", "JSONB", "INTEGER[]", "TIMESTAMP WITH TIME ZONE"],
          [column["type"].compile(engine.dialect) for column in columns.values()])
    equal(["id", "path", "label"], [name for name, column in columns.items() if not column["nullable"]])
    equal(["id"], [name for name, column in columns.items() if column["autoincrement"]])
    assert columns["label"]["default"].startswith("'none'")
    equal(("Bounding boxes", "The image"), (inspector.get_table_comment("boxes")["text"], columns["path"]["comment"]))
    key = inspector.get_pk_constraint("runs")
    equal(("runs_pkey", ["run", "day"]), (key["name"], key["constrained_columns"]))
    equal([("one_label", ["path", "label"])], [(each["name"], each["column_names"]) for each in inspector.get_unique_constraints("boxes")])
    equal([("wide", "width > 0")], [(each["name"], each["sqltext"]) for each in inspector.get_check_constraints("boxes")])
    equal([("ix_boxes_path", ["path"], False, None), ("one_label", ["path", "label"], True, "one_label"), ("by_number", ["number", "day"], True, None)],
          [(each["name"], each["column_names"], each["unique"], each.get("duplicates_constraint"))
           for table in ("boxes", "runs") for each in inspector.get_indexes(table)])
    equal([], inspector.get_unique_constraints("runs"))
    number = inspector.get_columns("runs")[0]
    equal((None, True, 10, 5), (number["default"], *(number["identity"][option] for option in ("always", "start", "increment"))))


@step
def recreate():
    def definitions():
        metadata = sa.MetaData()
        metadata.reflect(engine, only=["boxes", "runs"])
        return metadata, [sorted(str(sa.schema.CreateTable(table).compile(engine)).replace(", \n", "\n").split("\n")) for table in metadata.sorted_tables]

    reflected, before = definitions()
    reflected.drop_all(engine)
    reflected.create_all(engine)
    equal(before, definitions()[1])


@step
def drop_all():
    Base.metadata.drop_all(engine)
    equal([], own_tables(engine))
    Base.metadata.drop_all(engine)
