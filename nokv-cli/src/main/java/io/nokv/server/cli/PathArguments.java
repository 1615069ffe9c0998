package io.nokv.server.cli;

import io.nokv.load.bucket.S3Address;
import io.nokv.server.config.LocalPath;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The check that no argument for a local path is a URL. It runs before every command, and recognizes such an argument by its type or label. */
final class PathArguments {
    /** The label of an option that takes a local path or an {@code s3://} address. */
    private static final String LOCATION = "LOCATION";
    private static final Set<String> LABELS = Set.of("FILE", "DIR", "DIR|FILE", "SRC", LOCATION);
    /** The commands whose positional arguments can be {@code s3://} addresses. */
    private static final Set<String> S3_READERS = Set.of("nokv import", "nokv load", "nokv export", "nokv backup",
            "nokv restore", "nokv push", "nokv blobs repair");

    /** The commands in which PATH is a local path, and not one of the namespace. */
    private static final Set<String> LOCAL_PATHS = Set.of("nokv track", "nokv merge");

    private PathArguments() {}

    /** Throws {@link ParameterException} for the first URL that the command does not support. */
    static void check(ParseResult parsed) {
        for (ParseResult command = parsed; command != null; command = command.subcommand()) {
            for (ArgSpec argument : command.matchedArgs()) {
                if (LABELS.contains(argument.paramLabel()) || argument.auxiliaryTypes()[0] == Path.class
                        || (argument.paramLabel().equals("PATH")
                                && LOCAL_PATHS.contains(command.commandSpec().qualifiedName()))) {
                    check(command, argument);
                }
            }
        }
    }

    private static void check(ParseResult command, ArgSpec argument) {
        boolean readsS3 = argument.paramLabel().equals(LOCATION)
                || (argument.isPositional() && S3_READERS.contains(command.commandSpec().qualifiedName()));
        String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        for (String value : argument.originalStringValues()) {
            String rejection = LocalPath.rejection(readsS3 ? "unless it starts with s3://, " + name : name, value);
            if (rejection != null && !(readsS3 && S3Address.matches(value))) {
                throw new ParameterException(command.commandSpec().commandLine(), rejection);
            }
        }
    }
}
