package io.nokv.sql.relation;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.expr.ValueCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The views and permanent tables of one statement, as its node sends them with each fragment. A store then plans the text with the same definitions,
 * whatever has changed since. They carry no privileges, because the sender has checked those.
 *
 * <pre>
 * relations = empty | text:mount text:searchPath tables views rejectedNames
 * </pre>
 */
public final class ShippedRelations implements StoredRelations {
    private final String mount;
    private final SearchPath searchPath;
    private final Map<String, TableDefinition.Stored> tables = new HashMap<>();
    private final Map<String, ViewDefinition> views = new HashMap<>();
    private final List<String> rejected;

    private ShippedRelations(ByteReader in) {
        this.mount = ValueCodec.readText(in);
        this.searchPath = SearchPath.valueOf(ValueCodec.readText(in));
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            tables.put(ValueCodec.readText(in), new TableDefinition.Stored(mount, readTable(in)));
        }
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            views.put(ValueCodec.readText(in), readView(in));
        }
        this.rejected = readList(in, ValueCodec::readText);
    }

    /** Returns the relations that {@link StatementRelations#encodeForFragments} has encoded. */
    public static StoredRelations decode(byte[] encoded) {
        return encoded.length == 0 ? NONE : new ShippedRelations(new ByteReader(encoded));
    }

    /** Encodes definitions in an order that does not depend on the node, because the bytes are part of each fragment's digest. */
    static byte[] encode(StoredRelations source, Map<String, StoredTable> tables, Map<String, ViewDefinition> views,
            Map<String, Boolean> accepted) {
        if (tables.isEmpty() && views.isEmpty()) {
            return Bytes.EMPTY;
        }
        ByteWriter out = new ByteWriter();
        ValueCodec.writeText(out, source.mount());
        ValueCodec.writeText(out, source.searchPath().name());
        writeByName(out, tables, ShippedRelations::write);
        writeByName(out, views, ShippedRelations::write);
        writeList(out, accepted.keySet().stream().filter(name -> Boolean.FALSE.equals(accepted.get(name))).sorted()
                .toList(), ValueCodec::writeText);
        return out.finish();
    }

    private static <T> void writeByName(ByteWriter out, Map<String, T> named, BiConsumer<ByteWriter, T> writer) {
        out.varint(named.size());
        new TreeMap<>(named).forEach((name, each) -> {
            ValueCodec.writeText(out, name);
            writer.accept(out, each);
        });
    }

    private static void write(ByteWriter out, StoredTable table) {
        ValueCodec.writeText(out.varint(table.id()), table.name());
        writeList(out.varint(table.version()), table.spaces(), ByteWriter::varint);
        writeList(out, table.sequences(), ByteWriter::varint);
        writeList(out, table.otherNames(), ValueCodec::writeText);
        out.bytes(table.definition());
    }

    private static StoredTable readTable(ByteReader in) {
        return new StoredTable(in.varint(), ValueCodec.readText(in), in.varint(), 0, List.of(),
                readList(in, ByteReader::varint), readList(in, ByteReader::varint), readList(in, ValueCodec::readText),
                in.bytes());
    }

    private static void write(ByteWriter out, ViewDefinition view) {
        ValueCodec.writeText(out, view.name());
        ValueCodec.writeText(out, ViewCodec.encode(view));
        writeList(out, view.columns(), (to, column) -> {
            ValueCodec.writeText(to, column.label());
            ValueCodec.writeText(to, column.type().name());
        });
    }

    private static ViewDefinition readView(ByteReader in) {
        return ViewCodec.decode(new StoredView(ValueCodec.readText(in), ValueCodec.readText(in),
                readList(in, from -> new StoredView.Field(ValueCodec.readText(from), ValueCodec.readText(from))), 0,
                List.of()));
    }

    private static <T> void writeList(ByteWriter out, List<T> values, BiConsumer<ByteWriter, T> writer) {
        out.varint(values.size());
        values.forEach(value -> writer.accept(out, value));
    }

    private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> reader) {
        return Stream.generate(() -> reader.apply(in)).limit(in.varint(in.remaining())).toList();
    }

    @Override
    public String mount() {
        return mount;
    }

    @Override
    public SearchPath searchPath() {
        return searchPath;
    }

    @Override
    public @Nullable ViewDefinition view(String name) {
        return views.get(name);
    }

    @Override
    public TableDefinition.@Nullable Stored table(TableUses.Reference reference) {
        return reference.version() == null ? tables.get(reference.name()) : null;
    }

    @Override
    public boolean accepts(String name) {
        return !rejected.contains(name);
    }
}
