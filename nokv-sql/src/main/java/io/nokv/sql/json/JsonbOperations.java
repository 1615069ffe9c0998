package io.nokv.sql.json;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Containment tests and modified copies of {@code jsonb} values. */
public final class JsonbOperations {
    /** The change at the end of a path. */
    public enum Edit {
        REPLACE, REPLACE_OR_ADD, INSERT_BEFORE, INSERT_AFTER, DELETE
    }

    private JsonbOperations() {}

    /** Evaluates {@code whole @> part}. Only at the top level does an array contain a bare scalar. */
    public static boolean contains(Jsonb whole, Jsonb part, Runnable tick) {
        return (whole.kind() == Kind.ARRAY && part.isScalar())
                ? whole.elements().contains(part)
                : containsNested(whole, part, tick);
    }

    static boolean containsNested(Jsonb whole, Jsonb part, Runnable tick) {
        tick.run();
        if (whole.kind() != part.kind() || whole.isScalar()) {
            return whole.equals(part);
        }
        for (Map.Entry<String, Jsonb> member : part.members()) {
            Jsonb own = whole.member(member.getKey());
            if (own == null) {
                return false;
            }
            Jsonb wanted = member.getValue();
            if (!containsNested(whole.isAttributes() ? AttributeJson.readAs(own, wanted.kind()) : own,
                    part.isAttributes() ? AttributeJson.readAs(wanted, own.kind()) : wanted, tick)) {
                return false;
            }
        }
        return part.elements().stream().allMatch(wanted -> whole.elements().stream()
                .anyMatch(element -> containsNested(element, wanted, tick)));
    }

    /** Evaluates {@code value ? key}: the text is a key, a string element, or the string itself. */
    public static boolean has(Jsonb value, String key) {
        return value.kind() == Kind.OBJECT ? value.member(key) != null : asElements(value).contains(Jsonb.of(key));
    }

    private static List<Jsonb> asElements(Jsonb value) {
        return value.kind() == Kind.ARRAY ? value.elements() : List.of(value);
    }

    public static Jsonb concatenate(Jsonb left, Jsonb right) {
        if (left.kind() == Kind.OBJECT && right.kind() == Kind.OBJECT) {
            List<Map.Entry<String, Jsonb>> members = left.members();
            members.addAll(right.members());
            return Jsonb.object(members);
        }
        List<Jsonb> elements = new ArrayList<>(asElements(left));
        elements.addAll(asElements(right));
        return Jsonb.array(elements);
    }

    /** Removes the members with these keys, or the elements that are these strings. */
    public static Jsonb withoutKeys(Jsonb value, Collection<?> keys) {
        requireContainer(value, "delete from");
        Set<?> removed = new HashSet<>(keys);
        return value.kind() == Kind.OBJECT
                ? Jsonb.object(value.members().stream().filter(member -> !removed.contains(member.getKey())).toList())
                : Jsonb.array(value.elements().stream()
                        .filter(element -> element.kind() != Kind.STRING || !removed.contains(element.scalar()))
                        .toList());
    }

    public static Jsonb withoutElement(Jsonb value, int index) {
        requireContainer(value, "delete from");
        if (value.kind() == Kind.OBJECT) {
            throw SqlState.INVALID_PARAMETER.failure("cannot delete from object using integer index");
        }
        return edit(value, List.of(Integer.toString(index)), Edit.DELETE, Jsonb.NULL);
    }

    public static Jsonb withoutNulls(Jsonb value) {
        return switch (value.kind()) {
            case ARRAY -> Jsonb.array(value.elements().stream().map(JsonbOperations::withoutNulls).toList());
            case OBJECT -> Jsonb.object(value.members().stream().filter(member -> member.getValue().kind() != Kind.NULL)
                    .map(member -> Map.entry(member.getKey(), withoutNulls(member.getValue()))).toList());
            default -> value;
        };
    }

    /** Applies a change at a path of keys and indexes. Returns the value unchanged if an earlier step is missing. */
    public static Jsonb edit(Jsonb value, List<?> path, Edit edit, Jsonb operand) {
        requireContainer(value, edit == Edit.DELETE ? "delete path in" : "set path in");
        boolean empty = value.elements().isEmpty() && value.members().isEmpty();
        return path.isEmpty() || (empty && (edit == Edit.REPLACE || edit == Edit.DELETE))
                ? value
                : new PathEdit(path, edit, operand).apply(value, 0);
    }

    private record PathEdit(List<?> path, Edit edit, Jsonb operand) {
        Jsonb apply(Jsonb value, int level) {
            if (!(path.get(level) instanceof String step)) {
                throw SqlState.NULL_NOT_ALLOWED.failure("path element at position " + (level + 1) + " is null");
            }
            return switch (value.kind()) {
                case OBJECT -> inObject(value, step, level);
                case ARRAY -> inArray(value, step, level);
                default -> value;
            };
        }

        private Jsonb inObject(Jsonb object, String key, int level) {
            Jsonb old = object.member(key);
            boolean last = level == path.size() - 1;
            if (old == null && !(last && adds())) {
                return object;
            }
            if (old != null && last && (edit == Edit.INSERT_BEFORE || edit == Edit.INSERT_AFTER)) {
                throw SqlState.INVALID_PARAMETER.failure("cannot replace existing key \"" + key + "\""
                        + " with jsonb_insert").withHint("use jsonb_set");
            }
            List<Map.Entry<String, Jsonb>> members = object.members();
            members.removeIf(member -> member.getKey().equals(key));
            if (!last || edit != Edit.DELETE) {
                members.add(Map.entry(key, last || old == null ? operand : apply(old, level + 1)));
            }
            return Jsonb.object(members);
        }

        private Jsonb inArray(Jsonb array, String step, int level) {
            Integer index = index(step);
            if (index == null) {
                throw SqlState.INVALID_TEXT
                        .failure("path element at position " + (level + 1) + " is not an integer: \"" + step + "\"");
            }
            List<Jsonb> elements = new ArrayList<>(array.elements());
            int at = index < 0 ? elements.size() + index : index;
            boolean last = level == path.size() - 1;
            if (at < 0 || at >= elements.size()) {
                if (last && adds()) {
                    elements.add(at < 0 ? 0 : elements.size(), operand);
                }
            } else if (!last) {
                elements.set(at, apply(elements.get(at), level + 1));
            } else {
                switch (edit) {
                    case REPLACE, REPLACE_OR_ADD -> elements.set(at, operand);
                    case INSERT_BEFORE -> elements.add(at, operand);
                    case INSERT_AFTER -> elements.add(at + 1, operand);
                    case DELETE -> elements.remove(at);
                }
            }
            return Jsonb.array(elements);
        }

        private boolean adds() {
            return edit != Edit.REPLACE && edit != Edit.DELETE;
        }
    }

    /** Returns the array index that a path element denotes, or null if it is not an integer. */
    public static @Nullable Integer index(String step) {
        try {
            return step.chars().allMatch(c -> c < 0x80) ? Integer.valueOf(step.stripLeading()) : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    private static void requireContainer(Jsonb value, String action) {
        if (value.isScalar()) {
            throw SqlState.INVALID_PARAMETER.failure("cannot " + action + " scalar");
        }
    }
}
