package io.nokv.server.parquet;

import com.github.luben.zstd.Zstd;
import io.nokv.load.input.ParquetRows;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.compression.CompressionCodecFactory;
import org.apache.parquet.hadoop.ColumnChunkPageWriteStore;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * A Parquet file that is written to a stream, one row group at a time. It uses the library's file writer directly and supplies the codec,
 * because the library's builders and codecs need Hadoop.
 */
final class ParquetOutput {
    /** The size of the buffered row group. Readers divide their work by row group. */
    private static final long ROW_GROUP_BYTES = 32L << 20;
    private static final int ROW_GROUP_ROWS = 1 << 20;
    private static final int ROWS_PER_SIZE_CHECK = 32;

    private final MessageType schema;
    private final ParquetProperties properties = ParquetProperties.builder().build();
    private final ParquetFileWriter file;
    private @Nullable RowGroup group;

    private final class RowGroup {
        private final ColumnChunkPageWriteStore pages = new ColumnChunkPageWriteStore(new ZstdCodec(), schema,
                properties.getAllocator(), properties.getColumnIndexTruncateLength(), true);
        private final ColumnWriteStore columns = properties.newColumnWriteStore(schema, pages);
        private final RecordConsumer records = new ColumnIOFactory().getColumnIO(schema).getRecordWriter(columns);
        private int rows;
    }

    /** @param out stays open */
    ParquetOutput(MessageType schema, OutputStream out) {
        this.schema = schema;
        try {
            file = new ParquetFileWriter(new StreamFile(out), schema, ParquetFileWriter.Mode.OVERWRITE, ROW_GROUP_BYTES,
                    0, properties.getColumnIndexTruncateLength(), properties.getStatisticsTruncateLength(), true);
            file.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a row, whose fields {@code fields} writes. */
    void write(Consumer<RecordConsumer> fields) {
        if (group == null) {
            group = new RowGroup();
        }
        group.records.startMessage();
        fields.accept(group.records);
        group.records.endMessage();
        if (++group.rows % ROWS_PER_SIZE_CHECK == 0
                && (group.rows >= ROW_GROUP_ROWS || group.columns.getBufferedSize() >= ROW_GROUP_BYTES)) {
            flush();
        }
    }

    private void flush() {
        if (group == null) {
            return;
        }
        try (ColumnChunkPageWriteStore pages = group.pages; ColumnWriteStore columns = group.columns) {
            group.records.flush();
            file.startBlock(group.rows);
            columns.flush();
            pages.flushToFileWriter(file);
            file.endBlock();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        group = null;
    }

    /** Writes the footer. Without it no reader accepts the file, so a failed export cannot be taken for a complete one. */
    void finish() {
        flush();
        try {
            file.end(Map.of(ParquetRows.ESCAPES_KEY, "true"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class ZstdCodec implements CompressionCodecFactory.BytesInputCompressor {
        @Override
        public BytesInput compress(BytesInput page) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(Math.toIntExact(page.size()));
            page.writeAllTo(bytes);
            return BytesInput.from(Zstd.compress(bytes.toByteArray()));
        }

        @Override
        public CompressionCodecName getCodecName() {
            return CompressionCodecName.ZSTD;
        }

        @Override
        public void release() {}
    }

    private static final class StreamFile extends PositionOutputStream implements OutputFile {
        private final OutputStream out;
        private long position;

        StreamFile(OutputStream out) {
            this.out = out;
        }

        @Override
        public PositionOutputStream create(long blockSize) {
            return this;
        }

        @Override
        public PositionOutputStream createOrOverwrite(long blockSize) {
            return this;
        }

        @Override
        public boolean supportsBlockSize() {
            return false;
        }

        @Override
        public long defaultBlockSize() {
            return 0;
        }

        @Override
        public long getPos() {
            return position;
        }

        @Override
        public void write(int b) throws IOException {
            out.write(b);
            position++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            position += length;
        }

        @Override
        public void close() throws IOException {
            out.flush();
        }
    }
}
