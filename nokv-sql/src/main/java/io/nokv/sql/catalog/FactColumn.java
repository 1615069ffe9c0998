package io.nokv.sql.catalog;

import com.google.common.base.Strings;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.SourceFacts;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/** The system columns with the facts of an inode's source. */
public enum FactColumn {
    ALLOCATED_BYTES(Field.ALLOCATED_BYTES, SqlTypeName.BIGINT, "Space that the file occupies in its source"),
    OWNER_NAME(Field.OWNER_NAME, SqlTypeName.VARCHAR, "Name of the owner in the source"),
    GROUP_NAME(Field.GROUP_NAME, SqlTypeName.VARCHAR, "Name of the group in the source"),
    SOURCE_INODE(Field.SOURCE_INODE, SqlTypeName.BIGINT, "Inode number in the source"),
    SOURCE_BIRTH_TIME(Field.SOURCE_BIRTH, SqlTypeName.TIMESTAMP, "Time of the file's creation in the source"),
    SOURCE_CTIME(Field.SOURCE_CTIME, SqlTypeName.TIMESTAMP, "Time of the last inode change in the source"),
    SOURCE_CTIME_NS(Field.SOURCE_CTIME, SqlTypeName.BIGINT, "The source's ctime in nanoseconds"),
    IS_MOUNT_POINT(Field.MOUNT_POINT, SqlTypeName.BOOLEAN, "Whether the directory is a mount point in the source"),
    IS_UNREAD(Field.UNREAD, SqlTypeName.BOOLEAN, "Whether the last scan could not read the directory"),
    IS_EXCLUDED(Field.EXCLUDED, SqlTypeName.BOOLEAN, "Whether the import leaves out the directory's entries");

    private static final long NANOS_PER_MILLI = 1_000_000;

    public final Field field;
    private final SqlTypeName type;
    private final String remarks;
    private final String columnName = name().toLowerCase(Locale.ROOT);
    private final String fieldName = TableColumn.systemField(columnName);

    FactColumn(Field field, SqlTypeName type, String remarks) {
        this.field = field;
        this.type = type;
        this.remarks = remarks;
    }

    /** Returns the fact with the name of a column or of a field in Calcite's row type, or null. */
    public static @Nullable FactColumn named(String name) {
        for (FactColumn fact : values()) {
            if (fact.columnName.equals(name) || fact.fieldName.equals(name)) {
                return fact;
            }
        }
        return null;
    }

    static List<TableColumn> all(Function<Object, Attributes> attributes) {
        return Arrays.stream(values()).map(fact -> {
            boolean isNullable = fact.type != SqlTypeName.BOOLEAN;
            return new TableColumn(fact.columnName, fact.type,
                    fact.field.isText() ? SourceFacts.MAX_NAME_BYTES : fact.isTime() ? 3 : 0, isNullable,
                    fact.remarks + (isNullable ? "; NULL if unknown" : ""),
                    (_, row) -> fact.of(attributes.apply(row).facts())).asSystem();
        }).toList();
    }

    public boolean isTime() {
        return type == SqlTypeName.TIMESTAMP;
    }

    private @Nullable Object of(SourceFacts facts) {
        return switch (this) {
            case ALLOCATED_BYTES -> of(facts.allocatedBytes());
            case OWNER_NAME -> Strings.emptyToNull(facts.ownerName());
            case GROUP_NAME -> Strings.emptyToNull(facts.groupName());
            case SOURCE_INODE -> of(facts.inode());
            case SOURCE_BIRTH_TIME -> of(facts.birthNs());
            case SOURCE_CTIME, SOURCE_CTIME_NS -> of(facts.ctimeNs());
            case IS_MOUNT_POINT -> facts.isMountPoint();
            case IS_UNREAD -> facts.scanState() == SourceFacts.ScanState.UNREAD;
            case IS_EXCLUDED -> facts.scanState() == SourceFacts.ScanState.EXCLUDED;
        };
    }

    /** Returns the value of the i-th entry of a block. */
    public @Nullable Object of(EntryBlock block, int i) {
        return field.isText() ? Strings.emptyToNull(block.text(field, i)) : of(block.number(field, i));
    }

    /** Returns the value that a number of the {@link #field} stands for. The field must not be a text. */
    public @Nullable Object of(long number) {
        if (type == SqlTypeName.BOOLEAN) {
            return number != 0;
        } else if (number == (this == ALLOCATED_BYTES ? SourceFacts.UNKNOWN : 0)) {
            return null;
        }
        return isTime() ? Math.floorDiv(number, NANOS_PER_MILLI) : number;
    }
}
