package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableDefinition.Check;
import io.nokv.sql.catalog.TableDefinition.Field;
import io.nokv.sql.catalog.TableDefinition.Identity;
import io.nokv.sql.catalog.TableDefinition.Index;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The stored encoding of a permanent table's definition, which docs/internals/storage.md describes. A new property needs a new section. */
public final class DefinitionCodec {
    private static final int VERSION = 1;
    /** Since format 6: tagged sections follow the body of {@link #VERSION}. A definition without sections keeps that version. */
    private static final int WITH_SECTIONS = 2;
    private static final int REFERENCES = 1;
    private static final int ENUM_COLUMN = 2;
    private static final int CHECK_DIALECTS = 3;
    /** Has no payload. It keeps release 0.5.0 from taking a sequence or a type for a table. */
    private static final int NOT_A_TABLE = 4;
    private static final int DEFAULT_DIALECT = 5;
    /** Since format 7: the position of a column that {@link TableColumn#isChar}. */
    private static final int CHAR_COLUMN = 20;
    /** Since format 9: the position of an index, and its predicate. It follows the sections that complete the columns. */
    private static final int INDEX_PREDICATE = 21;

    private DefinitionCodec() {}

    /** Returns whether an encoded definition has tagged sections. */
    public static boolean hasSections(byte[] definition) {
        return new Input(ByteBuffer.wrap(definition)).number() != VERSION;
    }

    /** Returns a stored table with another definition, which has the same key spaces and names. */
    public static StoredTable replace(StoredTable stored, TableDefinition definition) {
        return new StoredTable(stored.id(), stored.name(), stored.version(), stored.owner(), stored.grants(),
                stored.spaces(), stored.sequences(), stored.otherNames(), encode(definition));
    }

    public static byte[] encode(TableDefinition table) {
        byte[] sections = sections(table);
        Output out = new Output();
        out.number(sections.length == 0 ? VERSION : WITH_SECTIONS);
        out.text(table.label());
        out.text(table.comment());
        out.number(table.nextId());
        out.number(table.columns().size());
        for (int i = 0; i < table.columns().size(); i++) {
            encode(table.columns().get(i), table.fields().get(i), out);
        }
        out.list(table.indexes(), index -> {
            out.number(index.id());
            out.text(index.name());
            out.list(index.columns(), column -> out.number(column));
            out.list(index.descending(), column -> out.number(column));
            out.flag(index.unique());
            out.flag(index.primary());
            out.flag(index.constraint());
        });
        out.list(table.checks(), check -> {
            out.text(check.name());
            out.text(check.expression());
            out.list(check.columns(), column -> out.number(column));
        });
        out.bytes.writeBytes(sections);
        return out.bytes.toByteArray();
    }

    private static byte[] sections(TableDefinition table) {
        Output out = new Output();
        if (!table.references().isEmpty()) {
            out.number(REFERENCES);
            encode(table.references(), out);
        }
        for (int i = 0; i < table.columns().size(); i++) {
            if (table.columns().get(i).isChar()) {
                out.number(CHAR_COLUMN);
                out.number(i);
            }
            EnumType type = table.columns().get(i).enumType();
            if (type != null) {
                out.number(ENUM_COLUMN);
                out.number(i);
                out.text(type.name());
                out.list(type.values(), value -> {
                    out.number(value.rank());
                    out.text(value.label());
                });
            }
        }
        if (table.checks().stream().anyMatch(check -> check.dialect() != null)) {
            out.number(CHECK_DIALECTS);
            table.checks().forEach(check -> out.text(check.dialect() == null ? null : check.dialect().name()));
        }
        if (table.kind() != TableDefinition.Kind.TABLE) {
            out.number(NOT_A_TABLE);
        }
        for (int i = 0; i < table.fields().size(); i++) {
            Dialect dialect = table.fields().get(i).dialect();
            if (dialect != null) {
                out.number(DEFAULT_DIALECT);
                out.number(i);
                out.text(dialect.name());
            }
        }
        for (int i = 0; i < table.indexes().size(); i++) {
            IndexPredicate predicate = table.indexes().get(i).predicate();
            if (predicate != null) {
                out.number(INDEX_PREDICATE);
                out.number(i);
                PredicateCodec.encode(predicate, out);
            }
        }
        return out.bytes.toByteArray();
    }

    private static void encode(References references, Output out) {
        out.list(references.outgoing(), key -> {
            out.number(key.id());
            out.text(key.name());
            out.list(key.columns(), column -> out.number(column));
            out.text(key.parent());
            out.list(key.parentColumns(), out::text);
            out.number(key.parentIndex());
            out.text(key.rules().onUpdate().name());
            out.text(key.rules().onDelete().name());
            out.flag(key.rules().matchFull());
            out.flag(key.rules().deferrable());
            out.flag(key.rules().initiallyDeferred());
        });
        out.list(references.incoming(), incoming -> {
            out.text(incoming.child());
            out.number(incoming.constraint());
            out.number(incoming.index());
        });
    }

    private static void encode(TableColumn column, Field field, Output out) {
        out.number(field.id());
        out.text(field.label());
        out.text(column.remarks());
        out.text(column.id().name());
        out.number(column.precision());
        out.number(column.scale());
        out.flag(column.nullable());
        out.text(field.initial());
        out.text(field.missing());
        out.text(field.identity().name());
        SequenceDefinition sequence = field.sequence();
        out.flag(sequence != null);
        if (sequence != null) {
            out.text(sequence.name());
            List.of(sequence.start(), sequence.first(), sequence.increment(), sequence.min(), sequence.max())
                    .forEach(out::number);
            out.flag(sequence.cycles());
        }
    }

    /** Returns the enum type that an encoded definition stores, or null if it is a table or a sequence. */
    public static @Nullable EnumType decodeType(String name, byte[] definition) {
        TableDefinition decoded = decode("",
                new StoredTable(1, name, 0, Principals.NO_ID, List.of(), List.of(2L), List.of(), List.of(), definition),
                false);
        return decoded.kind() == TableDefinition.Kind.TYPE ? decoded.enums().getFirst() : null;
    }

    /** Fails with XX001 for damaged bytes, and with 0A000 for an encoding of a later release. */
    public static TableDefinition decode(String mount, StoredTable stored) {
        return decode(mount, stored, true);
    }

    private static TableDefinition decode(String mount, StoredTable stored, boolean hasSpaces) {
        try {
            Input in = new Input(ByteBuffer.wrap(stored.definition()));
            long version = in.number();
            if (version != VERSION && version != WITH_SECTIONS) {
                throw SqlState.NOT_SUPPORTED.failure("the definition of table " + stored.name() + " has the encoding "
                        + version + ", which this release cannot read; upgrade the server");
            }
            TableDefinition table = decode(in, new TableDefinition.Stored(mount, stored));
            if (in.bytes.hasRemaining() != (version == WITH_SECTIONS)) {
                throw new IllegalArgumentException("the definition does not match its length");
            }
            while (in.bytes.hasRemaining()) {
                table = withSection(table, in);
            }
            if (hasSpaces && stored.spaces().size() != table.spaceCount()) {
                throw new IllegalArgumentException("the definition does not match the key spaces");
            }
            return table;
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException
                | ArithmeticException e) {
            throw SqlState.CORRUPTION.failure(
                    "the definition of table " + stored.name() + " is damaged; restore the mount from a backup", e);
        }
    }

    private static TableDefinition decode(Input in, TableDefinition.Stored stored) {
        String name = stored.table().name();
        String label = in.text();
        String comment = in.text();
        int nextId = in.integer();
        List<TableColumn> columns = new ArrayList<>();
        List<Field> fields = in.list(() -> {
            int id = in.integer();
            String column = in.text();
            String remarks = in.text();
            columns.add(TableColumn.of(column.toLowerCase(Locale.ROOT), Column.Type.valueOf(in.text()), in.integer(),
                    in.integer(), in.flag()).withRemarks(remarks));
            return new Field(id, column, in.optionalText(), in.optionalText(), Identity.valueOf(in.text()),
                    in.flag() ? sequence(in, name) : null);
        });
        Supplier<Integer> position = () -> Objects.checkIndex(in.integer(), columns.size());
        List<Index> indexes = in.list(() -> new Index(in.integer(), in.text(), in.list(position), in.list(position),
                in.flag(), in.flag(), in.flag()));
        List<Check> checks = in.list(() -> new Check(in.text(), in.text(), in.list(position), null));
        return new TableDefinition(name, label, comment, List.copyOf(columns), fields, indexes, checks,
                TableDefinition.OnCommit.PRESERVE_ROWS, nextId, References.NONE, stored);
    }

    private static TableDefinition withSection(TableDefinition table, Input in) {
        int tag = in.integer();
        return switch (tag) {
            case CHAR_COLUMN -> withChar(table, in.integer());
            case ENUM_COLUMN -> withEnum(table, in);
            case CHECK_DIALECTS -> withDialects(table, in);
            case DEFAULT_DIALECT -> withDefaultDialect(table, in);
            case INDEX_PREDICATE -> withPredicate(table, in);
            case NOT_A_TABLE -> table;
            case REFERENCES -> table.with(references(in, table.columns().size()));
            default -> throw new IllegalArgumentException("unknown section " + tag);
        };
    }

    private static TableDefinition withPredicate(TableDefinition table, Input in) {
        int position = in.integer();
        List<Index> indexes = new ArrayList<>(table.indexes());
        indexes.set(position, indexes.get(position).withPredicate(PredicateCodec.decode(table.columns().size(), in)));
        return new TableDefinition(table.name(), table.label(), table.comment(), table.columns(), table.fields(),
                List.copyOf(indexes), table.checks(), table.onCommit(), table.nextId(), table.references(),
                table.stored());
    }

    private static TableDefinition withChar(TableDefinition table, int position) {
        List<TableColumn> columns = new ArrayList<>(table.columns());
        columns.set(position, columns.get(position).withChar(true));
        return table.with(List.copyOf(columns), table.fields(), table.checks());
    }

    private static TableDefinition withEnum(TableDefinition table, Input in) {
        int position = in.integer();
        String name = in.text();
        Map<Long, String> labels = new TreeMap<>();
        in.list(() -> Map.entry(in.number(), in.text())).forEach(label -> labels.put(label.getKey(), label.getValue()));
        List<TableColumn> columns = new ArrayList<>(table.columns());
        columns.set(position, columns.get(position).withEnum(new EnumType(name, labels)));
        return table.with(List.copyOf(columns), table.fields(), table.checks());
    }

    private static TableDefinition withDialects(TableDefinition table, Input in) {
        List<Check> checks = new ArrayList<>();
        for (Check check : table.checks()) {
            String dialect = in.optionalText();
            checks.add(new Check(check.name(), check.expression(), check.columns(),
                    dialect == null ? null : Dialect.valueOf(dialect)));
        }
        return table.with(table.columns(), table.fields(), List.copyOf(checks));
    }

    private static TableDefinition withDefaultDialect(TableDefinition table, Input in) {
        int position = in.integer();
        List<Field> fields = new ArrayList<>(table.fields());
        Field field = fields.get(position);
        fields.set(position, new Field(field.id(), field.label(), field.initial(), field.missing(), field.identity(),
                field.sequence(), Dialect.valueOf(in.text())));
        return table.with(table.columns(), List.copyOf(fields), table.checks());
    }

    private static References references(Input in, int columns) {
        return new References(
                in.list(() -> new ForeignKey(in.integer(), in.text(),
                        in.list(() -> Objects.checkIndex(in.integer(), columns)), in.text(), in.list(in::text),
                        in.integer(),
                        new ForeignKey.Rules(ForeignKey.Action.valueOf(in.text()), ForeignKey.Action.valueOf(in.text()),
                                in.flag(), in.flag(), in.flag()))),
                in.list(() -> new References.Incoming(in.text(), in.integer(), in.integer())));
    }

    private static SequenceDefinition sequence(Input in, String table) {
        return new SequenceDefinition(in.text(), table, in.number(), in.number(), in.number(), in.number(), in.number(),
                in.flag());
    }

    static final class Output {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** Writes a zigzag varint. */
        void number(long value) {
            long rest = (value << 1) ^ (value >> 63);
            for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
                bytes.write((int) (rest & 0x7F) | 0x80);
            }
            bytes.write((int) rest);
        }

        void flag(boolean value) {
            number(value ? 1 : 0);
        }

        void text(@Nullable String value) {
            byte[] encoded = value == null ? new byte[0] : value.getBytes(StandardCharsets.UTF_8);
            number(value == null ? -1 : encoded.length);
            bytes.writeBytes(encoded);
        }

        <T> void list(List<T> items, Consumer<T> item) {
            number(items.size());
            items.forEach(item);
        }
    }

    record Input(ByteBuffer bytes) {
        long number() {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                byte next = bytes.get();
                value |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return (value >>> 1) ^ -(value & 1);
                }
            }
            throw new IllegalArgumentException("a number is too long");
        }

        int integer() {
            return Math.toIntExact(number());
        }

        boolean flag() {
            return Objects.checkIndex(number(), 2) == 1;
        }

        @Nullable
        String optionalText() {
            int length = integer();
            if (length == -1) {
                return null;
            }
            byte[] encoded = new byte[Objects.checkIndex(length, bytes.remaining() + 1)];
            bytes.get(encoded);
            return new String(encoded, StandardCharsets.UTF_8);
        }

        String text() {
            String text = optionalText();
            if (text == null) {
                throw new IllegalArgumentException("a required text is absent");
            }
            return text;
        }

        <T> List<T> list(Supplier<T> item) {
            List<T> items = new ArrayList<>();
            for (int left = Objects.checkIndex(integer(), bytes.remaining() + 1); left > 0; left--) {
                items.add(item.get());
            }
            return List.copyOf(items);
        }
    }
}
