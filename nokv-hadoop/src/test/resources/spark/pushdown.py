"""Compares random filters with and without pushdown. SparkJobsTest runs this in a session that has `spark` and `execute`."""

import functools
import random

TEXTS = ["", "a", "A", "ab", "a ", "a%", "a_", "it's", "?", "é", "\uffee", "😀", "\\xff", "\\xffA", "\\x5c", "\\x41", "\\", "z"]
NAMES = ["a", "A", "ab", "a ", "a%", "a_", "it's", "é", "\uffee", "😀", "\\xff", "\\xffA", "\\x5c", "a\\x80", "z.jpg"]
# Around the ends of summer time, and before the Gregorian calendar.
TIMES = ["2026-03-29 00:59:59.999999", "2026-03-29 01:00:00", "2026-03-29 02:30:00", "2026-10-25 00:30:00", "2026-10-25 01:30:00",
         "2026-11-01 06:30:00.0004", "2026-11-01 06:30:00", "1969-12-31 23:59:59.5", "1500-03-01 00:00:00"]
FLOATS = ["0", "-0.0", "1.1", "-1.1", "1e-30", "NaN", "Infinity", "-Infinity"]
NUMBERS = ["0", "1.50", "-1.50", "1.5", "999.99"]
# The type of each column in NoKV and in Spark, and its values.
COLUMNS = {
    "flag": ("boolean", "BOOLEAN", ["true", "false"]),
    "small": ("smallint", "SMALLINT", ["0", "-1", "32767"]),
    "whole": ("integer", "INT", ["0", "1", "-2147483648"]),
    "big": ("bigint", "BIGINT", ["0", "7", "-9223372036854775808", "9223372036854775807"]),
    "single": ("real", "FLOAT", FLOATS),
    "wide": ("double precision", "DOUBLE", FLOATS),
    "price": ("numeric(5,2)", "DECIMAL(5,2)", NUMBERS),
    "ratio": ("numeric", "DECIMAL(38,18)", NUMBERS + ["1.5000000000000000001"]),
    "word": ("text", "STRING", TEXTS),
    "short": ("varchar(8)", "STRING", TEXTS),
    "bytes": ("bytea", "BINARY", ["", "a", "ab", "é"]),
    "day": ("date", "DATE", ["2026-03-29", "1969-12-31", "1500-03-01"]),
    "seen": ("timestamptz", "TIMESTAMP", TIMES + [time + "+00" for time in TIMES]),
    "rounded": ("timestamptz(0)", "TIMESTAMP", TIMES),
    "clock": ("timestamp", "TIMESTAMP_NTZ", TIMES),
    "tag": ("uuid", "STRING", ["4caa7910-91d2-1d23-e636-37080226f370", "4CAA791091D21D23E63637080226F370"]),
}
PATHS = ["/odd/", "/odd//", "/odd/../odd/", "/odd/\\x", "/odd/\\xf", "/none/"] + [f"/odd/{name}{end}" for name in NAMES for end in ("", "/", "/a")]
FILE_COLUMNS = {"name": (None, "STRING", NAMES + TEXTS), "size": (None, "BIGINT", ["0", "3", "7"]), "mtime": COLUMNS["seen"]}
# The key and the filtered columns of each table.
TABLES = {
    "mixed": ("id", COLUMNS),
    "files": ("inode", FILE_COLUMNS | {"path": (None, "STRING", PATHS), "extension": (None, "STRING", ["jpg", ""])}),
    "entries": ("inode", FILE_COLUMNS | {"name_bytes": COLUMNS["bytes"]}),
    "xattrs": ("inode", {"text": COLUMNS["word"], "value": COLUMNS["bytes"]}),
}


def quoted(text):
    return "'" + text.replace("'", "''") + "'"


def load(rng):
    execute("CREATE TABLE mixed (id int PRIMARY KEY, " + ", ".join(f"{name} {column[0]}" for name, column in COLUMNS.items()) + ")")
    execute("CREATE INDEX ON mixed (word)")
    execute("INSERT INTO mixed VALUES " + ", ".join(
        f"({row}, " + ", ".join("NULL" if rng.random() < 0.15 else quoted(rng.choice(column[2])) for column in COLUMNS.values()) + ")"
        for row in range(120)))
    execute("INSERT INTO files (path, size, mtime) VALUES " + ", ".join(
        f"({quoted(f'/odd/{first}/{second}')}, {rng.randrange(8)}, {quoted(rng.choice(TIMES[:-1]))})" for first in NAMES for second in NAMES))
    execute("INSERT INTO xattrs (inode, name, value) SELECT inode, 'user.name', name_bytes FROM SUBTREE('/odd')")


def literal(rng, column):
    if rng.random() < 0.05:
        return f"CAST(NULL AS {column[1]})"
    if column[1] == "STRING" and rng.random() < 0.05:
        return "CAST(X'" + rng.choice(["FF", "00", "FF41"]) + "' AS STRING)"
    return "CAST('" + rng.choice(column[2]).replace("\\", "\\\\").replace("'", "\\'") + f"' AS {column[1]})"


def condition(rng, columns, depth):
    if depth > 0 and rng.random() < 0.5:
        left, right = condition(rng, columns, depth - 1), condition(rng, columns, depth - 1)
        return rng.choice([f"({left} AND {right})", f"({left} OR {right})", f"NOT ({left} OR {right})", f"NOT ({left})"])
    name = rng.choice(list(columns))
    first, second = literal(rng, columns[name]), literal(rng, columns[name])
    forms = [f"{name} {operator} {first}" for operator in ("=", "<>", "<", "<=", ">", ">=", "<=>")]
    forms += [f"{first} < {name}", f"{name} IN ({first}, {second})", f"{name} NOT IN ({first}, {second})", f"{name} IS NULL", f"{name} IS NOT NULL"]
    if columns[name][1] == "STRING":
        forms += [f"{function}({name}, {first})" for function in ("startswith", "startswith", "startswith", "endswith", "contains")]
        forms += [f"{name} COLLATE UTF8_LCASE = {first}"]
    return rng.choice(forms)


def compare(rng, table, count):
    """Returns the number of filters of which Spark has pushed down some part."""
    key, columns = TABLES[table]
    filters = [condition(rng, columns, 2) for _ in range(count)]
    plain = spark.read.option("pushDownPredicate", "false").table("nokv.default." + table)
    truth = plain.selectExpr(key, "array(" + ", ".join(filters) + ")").collect()
    source = spark.read.option("partitions", 2).table("nokv.default." + table)
    pushed = functools.reduce(lambda left, right: left.union(right), (source.where(each).selectExpr(key, f"{i} AS i") for i, each in enumerate(filters)))
    found = pushed.collect()
    for i, each in enumerate(filters):
        expected, actual = sorted(row[0] for row in truth if row[1][i]), sorted(row[0] for row in found if row[1] == i)
        assert expected == actual, f"{table} WHERE {each} in {spark.conf.get('spark.sql.session.timeZone')}: {expected} != {actual}"
    return pushed._jdf.queryExecution().executedPlan().toString().count(" WHERE ")


def compare_pushdown(seed, rounds):
    rng = random.Random(seed)
    load(rng)
    spark.conf.set("spark.sql.codegen.wholeStage", "false")
    try:
        for number in range(rounds):
            spark.conf.set("spark.sql.session.timeZone", ["Europe/Berlin", "America/New_York", "Asia/Kolkata"][number % 3])
            pushed = sum(compare(rng, table, count) for table, count in (("mixed", 40), ("files", 20), ("entries", 6), ("xattrs", 4)))
            assert pushed > 25, f"only {pushed} of 70 filters were pushed down"
    finally:
        spark.conf.unset("spark.sql.session.timeZone")
        spark.conf.unset("spark.sql.codegen.wholeStage")
