package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.sql.input.InputException;
import io.nokv.sql.input.InputOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of {@code nokv load} that describe its input. */
final class ListArguments {
    private final Map<String, String> values = new HashMap<>();

    @Option(names = "--format", paramLabel = "FORMAT", description = "csv, tsv, jsonl, parquet, list, find, s3-inventory or hdfs; default: detected.")
    void format(String value) {
        values.put("format", value);
    }

    @Option(names = "--columns", paramLabel = "NAMES", description = "Names the columns by position, such as path,size,-,label; - skips a column.")
    void columns(String value) {
        values.put("columns", value);
    }

    @Option(names = "--map", paramLabel = "FIELD=COLUMN", description = "Takes a field or an attribute from a column, such as size=Bytes or user.kind=type; may be repeated.")
    void map(List<String> pairs) {
        values.put("map", String.join(",", pairs));
    }

    @Option(names = "--ignore", paramLabel = "COLUMNS", description = "Skips these columns; may be repeated.")
    void ignore(List<String> columns) {
        values.put("ignore", String.join(",", columns));
    }

    @Option(names = "--header", negatable = true, description = "Whether the first row is a header; default: detected.")
    void header(boolean value) {
        values.put("header", Boolean.toString(value));
    }

    @Option(names = "--delimiter", paramLabel = "CHAR", description = "The separator of columns; default: detected among comma, tab, semicolon and |.")
    void delimiter(String value) {
        values.put("delimiter", value);
    }

    @Option(names = "--quote", paramLabel = "CHAR", description = "The quote character, or '' for none; default: \".")
    void quote(String value) {
        values.put("quote", value);
    }

    @Option(names = "--null", paramLabel = "TEXT", description = "Text that stands for no value, such as n/a.")
    void nullText(String value) {
        values.put("null", value);
    }

    @Option(names = "--encoding", paramLabel = "NAME", description = "Such as windows-1252, or bytes to keep names as they are; default: UTF-8 or UTF-16.")
    void encoding(String value) {
        values.put("encoding", value);
    }

    @Option(names = "--printf", paramLabel = "FORMAT", description = "The argument of find's -printf that wrote the file.")
    void printf(String value) {
        values.put("printf", value);
    }

    @Option(names = "--strip-prefix", paramLabel = "PREFIX", description = "Removes this directory, such as s3://bucket/, from the start of each path.")
    void stripPrefix(String value) {
        values.put("strip_prefix", value);
    }

    @Option(names = "--spaces", paramLabel = "ACTION", description = "trim or keep spaces around unquoted values; default: a path with such spaces is rejected.")
    void spaces(String value) {
        values.put("spaces", value);
    }

    @Option(names = "--escaped", negatable = true, description = "Whether \\xNN stands for a byte, as in SQL results; default: only in JSON Lines and in NoKV's Parquet.")
    void escaped(boolean value) {
        values.put("escaped", Boolean.toString(value));
    }

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The zone of times that have none; default: UTC.")
    void timeZone(String value) {
        values.put("time_zone", value);
    }

    @Option(names = "--date-order", paramLabel = "ORDER", description = "dmy or mdy, for dates such as 01/02/2026.")
    void dateOrder(String value) {
        values.put("date_order", value);
    }

    @Option(names = "--time-unit", paramLabel = "UNIT", description = "s, ms, us or ns, for times that are numbers; default: detected for times after 1980.")
    void timeUnit(String value) {
        values.put("time_unit", value);
    }

    InputOptions options() {
        try {
            return new InputOptions(values, false);
        } catch (InputException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
    }
}
