package io.nokv.testing;

import java.util.Optional;
import java.util.stream.Stream;

/** The line that {@code nokv server} prints when it accepts clients, such as {@code ready jdbc=HOST:PORT grpc=HOST:PORT}. */
public record ReadyLine(String text) {
    /** Returns HOST:PORT of a protocol: "jdbc", "grpc", "postgres" or "http". Fails if the line names none. */
    public String address(String protocol) {
        return find(protocol).orElseThrow(() -> new AssertionError("no " + protocol + " in: " + text));
    }

    public Optional<String> find(String protocol) {
        return Stream.of(text.split(" ", -1)).filter(word -> word.startsWith(protocol + "="))
                .map(word -> word.substring(protocol.length() + 1)).findFirst();
    }
}
