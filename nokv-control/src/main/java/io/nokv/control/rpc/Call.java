package io.nokv.control.rpc;

/**
 * A kind of call between nodes.
 *
 * @param id its number on the wire: 1 to 15 for routes and time, 16 to 63 for the key-value store, 64 to 255 for the coordinator
 */
public record Call<Q, A>(int id, String name, Codec<Q> request, Codec<A> answer) {}
