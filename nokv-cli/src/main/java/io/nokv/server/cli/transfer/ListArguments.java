package io.nokv.server.cli.transfer;

import io.nokv.load.input.InputException;
import io.nokv.load.input.InputOptions;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of {@code nokv load} that describe its input. */
final class ListArguments {
    private final Map<String, String> values = new HashMap<>();

    @Option(names = "--format", paramLabel = "FORMAT", description = "The input format: csv, tsv, jsonl, json, parquet, list, find, ls, tar, sha256sum, "
            + "powershell, aws-s3-ls, s3api, mc-ls, mc-json, rclone, hdfs, hdfs-ls, s3-inventory, gcs-inventory or "
            + "azure-inventory. Default: detected.")
    void format(String value) {
        values.put("format", value);
    }

    @Option(names = "--columns", paramLabel = "NAMES", description = "Names the columns by position, such as path,size,-,label. A - skips a column. Not for Parquet.")
    void columns(String value) {
        values.put("columns", value);
    }

    @Option(names = "--map", paramLabel = "FIELD=COLUMN", description = "Reads a field or extended attribute from a column, such as size=Bytes or user.kind=type. "
            + "Can be repeated.")
    void map(List<String> pairs) {
        values.put("map", String.join(",", pairs));
    }

    @Option(names = "--ignore", paramLabel = "COLUMNS", description = "Skips these columns. Can be repeated.")
    void ignore(List<String> columns) {
        values.put("ignore", String.join(",", columns));
    }

    @Option(names = "--header", negatable = true, description = "Treats the first row as a header; --no-header treats it as data. Default: detected.")
    void header(boolean value) {
        values.put("header", Boolean.toString(value));
    }

    @Option(names = "--delimiter", paramLabel = "CHAR", description = "The column separator. Default: detected among comma, tab, semicolon and vertical bar.")
    void delimiter(String value) {
        values.put("delimiter", value);
    }

    @Option(names = "--quote", paramLabel = "CHAR", description = "The quote character, or '' for none. Default: the double quote.")
    void quote(String value) {
        values.put("quote", value);
    }

    @Option(names = "--null", paramLabel = "TEXT", description = "The unquoted text that represents a missing CSV or TSV value, such as n/a.")
    void nullText(String value) {
        values.put("null", value);
    }

    @Option(names = "--encoding", paramLabel = "NAME", description = "The character encoding, such as windows-1252, or bytes to load names unchanged. Default: "
            + "UTF-8 or UTF-16.")
    void encoding(String value) {
        values.put("encoding", value);
    }

    @Option(names = "--printf", paramLabel = "FORMAT", description = "The format of the find -printf command that wrote the file.")
    void printf(String value) {
        values.put("printf", value);
    }

    @Option(names = "--strip-prefix", paramLabel = "PREFIX", description = "Removes this directory prefix, such as s3://bucket/, from each path.")
    void stripPrefix(String value) {
        values.put("strip_prefix", value);
    }

    @Option(names = "--spaces", paramLabel = "ACTION", description = "Whether to trim or keep spaces around unquoted values. Default: a path with such spaces "
            + "is rejected, and other values are trimmed.")
    void spaces(String value) {
        values.put("spaces", value);
    }

    @Option(names = "--escaped", negatable = true, description = "Reads \\xNN as a byte, as in SQL results; --no-escaped reads it literally. Default: on "
            + "for JSON Lines, NoKV's Parquet files and dumps of the table files. For ls, decodes the escapes of ls -b.")
    void escaped(boolean value) {
        values.put("escaped", Boolean.toString(value));
    }

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The time zone of timestamps that have none. Default: UTC.")
    void timeZone(String value) {
        values.put("time_zone", value);
    }

    @Option(names = "--date-order", paramLabel = "ORDER", description = "The field order of dates such as 01/02/2026: dmy or mdy.")
    void dateOrder(String value) {
        values.put("date_order", value);
    }

    @Option(names = "--time-unit", paramLabel = "UNIT", description = "The unit of numeric timestamps: s, ms, us or ns. Default: detected, for times after "
            + "1980.")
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
