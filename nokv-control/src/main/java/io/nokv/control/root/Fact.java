package io.nokv.control.root;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of one object of a cluster. Immutable.
 *
 * @param subject names the object among those of its kind
 * @param era never decreases for a subject, so that an older observation cannot replace a newer one; 0 where there is none
 */
public record Fact(Kind kind, String subject, long era, SortedMap<String, String> attributes) {
    /** The order is that of the stored numbers. */
    public enum Kind {
        NODE,
        /** Exists while a node is silent. */
        OUTAGE, REGION, LEADER, SCHEDULING, MOUNT, QUOTA, SNAPSHOT, AUTHORITY
    }

    public Fact {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** Without attributes. */
    public static Fact of(Kind kind, Object subject, long era) {
        return new Fact(kind, subject.toString(), era, new TreeMap<>());
    }

    /** With one more attribute, unless its value is empty. */
    public Fact with(String name, Object value) {
        if (value.toString().isEmpty()) {
            return this;
        }
        SortedMap<String, String> more = new TreeMap<>(attributes);
        more.put(name, value.toString());
        return new Fact(kind, subject, era, more);
    }

    /** Returns the attributes without the internal ones, whose names start with a dot. */
    public SortedMap<String, String> publicAttributes() {
        SortedMap<String, String> shown = new TreeMap<>(attributes);
        shown.keySet().removeIf(name -> name.startsWith("."));
        return shown;
    }

    /** Returns the public attributes as {@code name=value name=value}. */
    public String detail() {
        return publicAttributes().entrySet().stream().map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining(" "));
    }
}
