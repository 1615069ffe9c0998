package io.nokv.sql.type;

/** An immutable value of a type that has no class in the JDK. Its {@code equals} and {@code hashCode} agree with its type's order. */
public interface Datum {
    DataType type();

    /** Returns the approximate size on the heap, in bytes. */
    long weight();
}
