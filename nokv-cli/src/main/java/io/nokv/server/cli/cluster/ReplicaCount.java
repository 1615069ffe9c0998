package io.nokv.server.cli.cluster;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a replication factor; {@code all} becomes 0. */
final class ReplicaCount implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (!text.matches("all|[3-7]")) {
            throw new TypeConversionException("invalid replication factor '" + text + "'; use 3 to 7, or all");
        }
        return text.equals("all") ? 0 : Integer.parseInt(text);
    }
}
