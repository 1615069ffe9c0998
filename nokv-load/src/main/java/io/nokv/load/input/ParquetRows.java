package io.nokv.load.input;

import com.google.common.base.Throwables;
import dev.hardwood.InputFile;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.row.PqList;
import dev.hardwood.row.PqMap;
import dev.hardwood.row.PqStruct;
import dev.hardwood.schema.SchemaNode;
import io.nokv.base.vfs.VfsFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The rows of a Parquet file. Large ranges are mapped, so a row group need not fit into the heap. */
public final class ParquetRows implements RowSource {
    /** The key in a file's metadata that says that its text has {@code \xNN} escapes. */
    public static final String ESCAPES_KEY = "nokv.escapes";

    /** The library logs its CPU features at the level INFO. The reference keeps the setting alive. */
    private static final Logger LIBRARY_LOG = Logger.getLogger("dev.hardwood");

    static {
        LIBRARY_LOG.setLevel(Level.WARNING);
    }

    private final ParquetFileReader file;
    /** Null for a file without rows. */
    private final @Nullable RowReader rows;
    private final List<SchemaNode> schema;
    private final List<String> columns;
    private long number;

    private record MappedFile(VfsFile source) implements InputFile {
        @Override
        public void open() {}

        @Override
        public ByteBuffer readRange(long offset, int length) throws IOException {
            if (offset < 0 || length < 0 || offset + length > source.size()) {
                throw new EOFException("the Parquet footer points past the end of the file");
            }
            return source.map(offset, length);
        }

        @Override
        public long length() {
            return source.size();
        }

        @Override
        public String name() {
            return "input";
        }

        @Override
        public void close() {}
    }

    ParquetRows(VfsFile source) {
        try {
            file = ParquetFileReader.open(new MappedFile(source));
        } catch (IOException | RuntimeException e) {
            throw unreadable("", e);
        }
        try {
            schema = file.getFileSchema().getRootNode().children();
            columns = schema.stream().map(SchemaNode::name).toList();
            rows = file.getFileMetaData().numRows() == 0 ? null : file.rowReader();
        } catch (IOException | RuntimeException e) {
            closeFile();
            throw unreadable("", e);
        }
    }

    private static InputException unreadable(String place, Exception cause) {
        return new InputException(place + "the Parquet file is truncated, damaged or not supported: "
                + String.valueOf(Throwables.getRootCause(cause).getMessage()).replace("[input] ", ""), cause);
    }

    @Override
    public InputFormat format() {
        return InputFormat.PARQUET;
    }

    @Override
    public List<String> columns() {
        return columns;
    }

    @Override
    public boolean hasEscapes() {
        Map<String, String> metadata = file.getFileMetaData().keyValueMetadata();
        return metadata != null && metadata.containsKey(ESCAPES_KEY);
    }

    @Override
    public @Nullable Row next() {
        try {
            if (rows == null || !rows.hasNext()) {
                return null;
            }
            rows.next();
            List<@Nullable Object> values = new ArrayList<>(columns.size());
            for (int i = 0; i < columns.size(); i++) {
                values.add(rows.isNull(i) ? null : plain(unsigned(rows.getValue(i), schema.get(i))));
            }
            return new Row(++number, values);
        } catch (IOException | RuntimeException e) {
            throw unreadable("row " + (number + 1) + ": ", e);
        }
    }

    /** The library returns unsigned integers in signed types. */
    private static Object unsigned(Object value, SchemaNode column) {
        if (!(column instanceof SchemaNode.PrimitiveNode primitive
                && primitive.logicalType() instanceof LogicalType.IntType type && !type.isSigned())) {
            return value;
        }
        return switch (value) {
            case Byte number -> Byte.toUnsignedLong(number);
            case Short number -> Short.toUnsignedLong(number);
            case Integer number -> Integer.toUnsignedLong(number);
            case Long number when number < 0 -> new BigInteger(Long.toUnsignedString(number));
            default -> value;
        };
    }

    /** Copies nested values, which are views into the library's buffers. */
    private static @Nullable Object plain(@Nullable Object value) {
        return switch (value) {
            case PqList list -> {
                List<@Nullable Object> items = new ArrayList<>();
                list.values().forEach(item -> items.add(plain(item)));
                yield items;
            }
            case PqMap map -> {
                Map<Object, @Nullable Object> items = new LinkedHashMap<>();
                for (PqMap.Entry entry : map.getEntries()) {
                    items.put(entry.getKey(), entry.isValueNull() ? null : plain(entry.getValue()));
                }
                yield items;
            }
            case PqStruct struct -> {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                for (int i = 0; i < struct.getFieldCount(); i++) {
                    fields.put(struct.getFieldName(i), struct.isNull(i) ? null : plain(struct.getValue(i)));
                }
                yield fields;
            }
            case null, default -> value;
        };
    }

    @Override
    public void close() {
        try {
            if (rows != null) {
                rows.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            closeFile();
        }
    }

    private void closeFile() {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
