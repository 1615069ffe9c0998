package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.github.luben.zstd.ZstdInputStream;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.vfs.VfsFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An open input file. It detects the compression and the format, and provides the matching reader. */
public final class InputFile implements AutoCloseable {
    private static final int BUFFER_SIZE = 1 << 16;
    private static final Pattern TABLE_NAME = Pattern.compile("(?i).*\\.[ct]sv(\\.gz|\\.zst)?");
    /** An object in one of the first lines. A title or comment above it is then reported, and not taken for a list of paths. */
    private static final Pattern JSON_START = Pattern.compile("(.*\\R){0,3}(\\[\\s*)?\\{\\s*(\"[^\"]*\"\\s*:|})");
    private static final Map<Pattern, String> UNSUPPORTED = Map.of(Pattern.compile("PK\3\4"),
            "a ZIP archive or a spreadsheet; unpack it, or save it as CSV", Pattern.compile("\u00D0\u00CF\u0011\u00E0"),
            "a spreadsheet; save it as CSV", Pattern.compile("ORC[\\x00-\\x09\\x0E-\\x1F]"),
            "in the ORC format; convert it to Parquet or CSV", Pattern.compile("BZh\\d1AY|\u00FD7zXZ"),
            "compressed with bzip2 or xz; decompress it, or use gzip or zstd");

    private final InputStream in;
    private final String start;
    private final boolean compressed;
    private @Nullable VfsFile spooled;
    private @Nullable RowSource rows;

    /** @param raw the bytes of the file, which {@link #close} closes */
    public InputFile(InputStream raw) {
        try {
            InputStream buffered = new BufferedInputStream(raw, BUFFER_SIZE);
            String magic = peek(buffered, 4);
            boolean gzip = magic.startsWith("\u001F\u008B");
            compressed = gzip || magic.equals("(\u00B5/\u00FD");
            in = !compressed
                    ? buffered
                    : new BufferedInputStream(
                            gzip ? new GzipInput(buffered, BUFFER_SIZE) : new ZstdInputStream(buffered), BUFFER_SIZE);
            start = peek(in, compressed ? 8 : BUFFER_SIZE);
        } catch (IOException e) {
            throw new InputException(TextLines.describe(e), e);
        }
    }

    private static String peek(InputStream in, int count) throws IOException {
        in.mark(count);
        byte[] bytes = in.readNBytes(count);
        in.reset();
        return new String(bytes, ISO_8859_1);
    }

    /** Returns whether the file is the manifest of an inventory of S3, GCS or Azure. */
    public boolean isInventoryManifest() {
        String text = start.replace("\0", "").replaceFirst("^[\u00EF\u00BB\u00BF\u00FE\u00FF]*\\s*", "");
        return text.startsWith("{") && (text.contains("\"report_shards_file_names\"")
                || (text.contains("\"sourceBucket\"")
                        && (text.contains("\"fileFormat\"") || text.contains("\"files\"")))
                || (text.contains("\"destinationContainer\"") && text.contains("\"files\"")));
    }

    public boolean isParquet() {
        return start.startsWith("PAR1") && (start.length() == 4 || start.charAt(4) < ' ' || start.charAt(4) > '~');
    }

    /** Returns the decompressed bytes. */
    public InputStream stream() {
        return in;
    }

    /**
     * Returns the reader of the file. Call it at most once.
     *
     * @param name the file name, whose extension tells a table with one column from a plain list
     * @param file the same bytes with random access, or null. Without it a Parquet file is copied to {@code scratch}.
     */
    public RowSource rows(String name, @Nullable VfsFile file, InputOptions options, KnownColumns known,
            TemporarySpace scratch) {
        try {
            InputFormat format = options.format();
            boolean parquet = isParquet();
            if (format == InputFormat.PARQUET
                    || (parquet && (format.needsDetection() || format == InputFormat.S3_INVENTORY))) {
                if (file == null || compressed) {
                    spooled = scratch.copy(in);
                    rows = new ParquetRows(spooled);
                } else {
                    rows = new ParquetRows(file);
                }
                return rows;
            }
            UNSUPPORTED.forEach((magic, description) -> {
                if (magic.matcher(start).lookingAt()) {
                    throw new InputException("the file is " + description);
                }
            });
            if (parquet) {
                throw new InputException("the file is in the Parquet format, not " + format.label());
            }
            rows = text(TextLines.open(in, options), name, options, known);
            return rows;
        } catch (IOException e) {
            throw new InputException(TextLines.describe(e), e);
        }
    }

    private static RowSource text(TextLines lines, String name, InputOptions given, KnownColumns known)
            throws IOException {
        InputFormat format = given.format();
        InputOptions options = format == InputFormat.HDFS ? DelimitedRows.forHdfs(lines, given) : given;
        String printf = options.printf();
        boolean detect = format.needsDetection() && options.delimiter() == null;
        if (printf != null) {
            return new FindRows(lines, printf);
        }
        if (format == InputFormat.JSON || (detect && JsonArrayRows.matches(lines))) {
            return new JsonArrayRows(lines, options);
        }
        if (format == InputFormat.JSONL || (detect && JSON_START.matcher(lines.start()).lookingAt())) {
            return new JsonRows(lines);
        }
        List<String> first = format.isListing() || (detect && options.columns().isEmpty())
                ? lines.firstLines(ListingRows.SAMPLE_LINES)
                : List.of();
        List<String> unpadded = first.stream().map(ListingRows::withoutPadding).toList();
        if ((format == InputFormat.AUTO || format == InputFormat.LS)
                && RecursiveNameRows.matches(unpadded, format == InputFormat.LS)
                && !ListingFormat.hasLongLines(unpadded)) {
            return new RecursiveNameRows(lines, options);
        }
        ListingFormat listing = ListingFormat.find(format, unpadded);
        if (listing != null) {
            return new ListingRows(lines, listing, options);
        }
        if (format == InputFormat.LIST || (detect && ListRows.isNulTerminated(lines))) {
            return new ListRows(lines, options);
        }
        if (format == InputFormat.S3_INVENTORY && options.columns().isEmpty()) {
            throw new InputException("a CSV file of an S3 Inventory has no header; load its manifest.json, or pass the"
                    + " manifest's fileSchema, as in " + options.example("columns", "Bucket,Key,Size"));
        }
        DelimitedLayout layout = DelimitedLayout.detect(lines, options, known,
                !detect || format != InputFormat.AUTO || TABLE_NAME.matcher(name).matches());
        if (detect && (layout == null || (layout.headerLine() == 0 && options.columns().isEmpty()))) {
            ListRows.requireOneColumn(first, options);
        }
        return layout == null ? new ListRows(lines, options) : new DelimitedRows(lines, layout, options);
    }

    @Override
    public void close() throws IOException {
        try (InputStream _ = in; VfsFile _ = spooled) {
            if (rows != null) {
                rows.close();
            }
        }
    }
}
