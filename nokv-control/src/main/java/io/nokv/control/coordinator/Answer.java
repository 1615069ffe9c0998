package io.nokv.control.coordinator;

/** The outcome of a request to the coordinator. Reasons are sentences for operators. */
public sealed interface Answer {
    /** The request has succeeded for the member or region {@code id}. */
    record Done(long id) implements Answer {}

    /** The request cannot succeed as things are. */
    record Refused(String why) implements Answer {}

    /** The request may succeed when it is repeated. */
    record Later(String why) implements Answer {}

    /** The tenure has ended. The request may have taken effect; repeat it at the next coordinator. */
    record NotLeader() implements Answer {}
}
