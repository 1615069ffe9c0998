package io.nokv.load.input;

import java.util.Locale;

/** The formats of input files. */
public enum InputFormat {
    AUTO(Reader.OWN),
    CSV(Reader.OWN),
    TSV(Reader.OWN),
    JSONL(Reader.OWN),
    JSON(Reader.OWN),
    PARQUET(Reader.OWN),
    LIST(Reader.OWN),
    FIND(Reader.OWN),
    S3_INVENTORY(Reader.OWN),
    HDFS(Reader.OWN),
    AWS_S3_LS(Reader.LISTING),
    MC_LS(Reader.LISTING),
    HDFS_LS(Reader.LISTING),
    LS(Reader.LISTING),
    TAR(Reader.LISTING),
    SHA256SUM(Reader.LISTING),
    S3API(Reader.DIALECT),
    MC_JSON(Reader.DIALECT),
    RCLONE(Reader.DIALECT),
    GCS_INVENTORY(Reader.DIALECT),
    AZURE_INVENTORY(Reader.DIALECT),
    POWERSHELL(Reader.DIALECT);

    private enum Reader {
        OWN, LISTING, DIALECT
    }

    private final Reader reader;

    InputFormat(Reader reader) {
        this.reader = reader;
    }

    /** Returns the name as the user writes it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the format is the text that a program prints, which {@link ListingFormat} describes. */
    public boolean isListing() {
        return reader == Reader.LISTING;
    }

    /** Returns whether the format always lists the keys of an object store. */
    public boolean listsObjects() {
        return switch (this) {
            case S3_INVENTORY, AWS_S3_LS, MC_LS, S3API, MC_JSON, GCS_INVENTORY -> true;
            default -> false;
        };
    }

    /** Returns whether the format leaves it open if the file is text, JSON or Parquet. A {@link Dialect} only describes the columns. */
    boolean needsDetection() {
        return this == AUTO || reader == Reader.DIALECT;
    }
}
