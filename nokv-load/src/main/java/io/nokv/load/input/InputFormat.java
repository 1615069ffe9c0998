package io.nokv.load.input;

import java.util.Locale;

/** The formats of input files. */
public enum InputFormat {
    AUTO, CSV, TSV, JSONL, PARQUET, LIST, FIND, S3_INVENTORY, HDFS;

    /** Returns the name as the user writes it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
