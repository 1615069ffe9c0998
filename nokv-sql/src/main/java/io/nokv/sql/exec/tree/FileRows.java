package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Combinators for streams of {@link FileRow}s. */
public final class FileRows {
    private FileRows() {}

    /** Returns the elements that are not null. */
    static Rows<FileRow> of(List<@Nullable FileRow> rows) {
        Iterator<FileRow> each = rows.stream().filter(Objects::nonNull).iterator();
        return new Rows<>() {
            @Override
            public @Nullable FileRow next() {
                return each.hasNext() ? each.next() : null;
            }

            @Override
            public void close() {}
        };
    }

    /** Returns the rows of all parts. Each part is opened when its turn comes. */
    public static <T> Rows<FileRow> concat(Iterator<T> parts, Function<T, Rows<FileRow>> open) {
        return new Rows<>() {
            private Rows<FileRow> current = of(List.of());

            @Override
            public @Nullable FileRow next() {
                FileRow row = current.next();
                while (row == null && parts.hasNext()) {
                    current.close();
                    current = open.apply(parts.next());
                    row = current.next();
                }
                return row;
            }

            @Override
            public void close() {
                current.close();
            }
        };
    }

    /** Returns the same rows. It reads them in growing batches, and passes each batch to {@code prepare} first. */
    static Rows<FileRow> inBatches(Rows<FileRow> source, int firstSize, int maxSize,
            Consumer<List<@Nullable FileRow>> prepare) {
        return new Rows<>() {
            private Rows<FileRow> batch = of(List.of());
            private int size = firstSize;
            private boolean hasEnded;

            @Override
            public @Nullable FileRow next() {
                FileRow row = batch.next();
                if (row != null || hasEnded) {
                    return row;
                }
                List<@Nullable FileRow> rows = new ArrayList<>();
                while (!hasEnded && rows.size() < size) {
                    rows.add(source.next());
                    hasEnded = rows.getLast() == null;
                }
                prepare.accept(rows);
                size = Math.min(maxSize, 2 * size);
                batch = of(rows);
                return batch.next();
            }

            @Override
            public void close() {
                source.close();
            }
        };
    }

    /** Merges streams that are sorted by path. A path that several of them have is returned once. */
    static Rows<FileRow> merge(List<Rows<FileRow>> streams) {
        return streams.size() == 1 ? streams.getFirst() : new Merge(streams);
    }

    private record Head(FileRow row, Rows<FileRow> rest) {}

    private static final class Merge implements Rows<FileRow> {
        private final List<Rows<FileRow>> streams;
        private final PriorityQueue<Head> heads = new PriorityQueue<>(
                (a, b) -> TextOrder.compare(a.row.path(), b.row.path()));
        private boolean started;

        Merge(List<Rows<FileRow>> streams) {
            this.streams = streams;
        }

        @Override
        public @Nullable FileRow next() {
            if (!started) {
                started = true;
                streams.forEach(this::advance);
            }
            FileRow first = heads.isEmpty() ? null : heads.element().row;
            while (first != null && !heads.isEmpty() && heads.element().row.path().equals(first.path())) {
                advance(heads.remove().rest);
            }
            return first;
        }

        private void advance(Rows<FileRow> stream) {
            FileRow row = stream.next();
            if (row != null) {
                heads.add(new Head(row, stream));
            }
        }

        @Override
        public void close() {
            streams.forEach(Rows::close);
        }
    }
}
