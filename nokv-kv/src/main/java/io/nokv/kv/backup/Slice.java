package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.lsm.file.Compression;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rows of a backup from one key up to the next slice. They are stored as layers, each of which removes and adds rows.
 *
 * @param version the version of the export that the rows are from
 * @param storedRows the number of rows in all layers, including removed ones
 * @param digest the SHA-256 of the rows
 * @param layers the oldest first
 */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record Slice(byte[] from, Timestamp version, long storedRows, byte[] digest, List<String> layers) {
    private static final int MAX_LAYERS = 32;

    static final Codec<Slice> CODEC = new Codec<>(
            (out, slice) -> Codec.TEXT.list().write(
                    out.bytes(slice.from).u64(slice.version.value()).varint(slice.storedRows).bytes(slice.digest),
                    slice.layers),
            in -> new Slice(in.bytes(), new Timestamp(in.u64()), in.varint(), in.bytes(), Codec.TEXT.list().read(in)));

    /** Returns a slice of which nothing has been read yet. */
    static Slice unread(byte[] from) {
        return new Slice(from, Timestamp.ZERO, 0, RowLists.digest(List.of()), List.of());
    }

    /** Stores {@code rows} as a slice of one layer, or of none if there are no rows. */
    static Slice of(byte[] from, Timestamp version, List<Row> rows, LayerStore store) {
        return new Slice(from, version, rows.size(), RowLists.digest(rows),
                rows.isEmpty() ? List.of() : List.of(store.put(layer(List.of(), rows))));
    }

    /**
     * Returns the rows.
     *
     * @throws NokvException CORRUPTION if they are not those that were stored
     */
    public List<Row> load(LayerStore store) {
        List<Row> rows = List.of();
        for (String name : layers) {
            ByteReader in = new ByteReader(store.get(name));
            List<Row> kept = new ArrayList<>(rows.size());
            int at = 0;
            for (int runs = in.varint(rows.size()); runs > 0; runs--) {
                int count = in.varint(rows.size() - at);
                kept.addAll(rows.subList(at, at + count));
                at += count + in.varint(rows.size() - at - count);
            }
            kept.addAll(rows.subList(at, rows.size()));
            rows = RowLists.union(RowLists.read(in), kept);
        }
        if (!Arrays.equals(RowLists.digest(rows), digest)) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "the backup is damaged: the rows in " + layers + " do not match their checksum");
        }
        return rows;
    }

    /** Returns this slice with the rows {@code now} in place of {@code before}. It stores the difference, unless the layers have too much waste. */
    Slice updated(List<Row> before, List<Row> now, Timestamp newVersion, LayerStore store) {
        List<int[]> runs = new ArrayList<>();
        List<Row> added = new ArrayList<>();
        int next = 0;
        int kept = 0;
        for (Row old : before) {
            while (next < now.size() && Row.ORDER.compare(now.get(next), old) < 0) {
                added.add(now.get(next++));
            }
            if (next < now.size() && now.get(next).sameAs(old)) {
                next++;
                kept++;
            } else if (kept == 0 && !runs.isEmpty()) {
                runs.getLast()[1]++;
            } else {
                runs.add(new int[]{kept, 1});
                kept = 0;
            }
        }
        added.addAll(now.subList(next, now.size()));
        if (runs.isEmpty() && added.isEmpty()) {
            return unchangedAt(newVersion);
        }
        if (layers.size() >= MAX_LAYERS || storedRows + added.size() > 2L * now.size()) {
            return of(from, newVersion, now, store);
        }
        return new Slice(from, newVersion, storedRows + added.size(), RowLists.digest(now),
                Stream.concat(layers.stream(), Stream.of(store.put(layer(runs, added)))).toList());
    }

    Slice withLayers(List<String> others) {
        return new Slice(from, version, storedRows, digest, List.copyOf(others));
    }

    Slice unchangedAt(Timestamp newVersion) {
        return new Slice(from, newVersion, storedRows, digest, layers);
    }

    /** Returns a layer that neither removes nor adds rows. */
    static byte[] emptyLayer() {
        return layer(List.of(), List.of());
    }

    /** @param runs pairs of the number of rows that stay and the number of following rows that go */
    private static byte[] layer(List<int[]> runs, List<Row> added) {
        ByteWriter out = new ByteWriter().varint(runs.size());
        runs.forEach(run -> out.varint(run[0]).varint(run[1]));
        RowLists.write(out, added, Compression.ZSTD);
        return out.toBytes();
    }
}
