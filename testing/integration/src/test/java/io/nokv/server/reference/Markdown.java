package io.nokv.server.reference;

import io.nokv.server.cli.CommandModel;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Helpers that format tables and plain descriptions as Markdown. */
final class Markdown {
    private static final String COMMANDS = CommandModel.commands().keySet().stream()
            .sorted(Comparator.comparingInt(String::length).reversed()).collect(Collectors.joining("|"));
    private static final String UNIX_COMMAND = "(?:ls|find|xargs) -\\w+";
    /** A code span, a command with its flags, or a word without the punctuation around it. */
    private static final Pattern TOKEN = Pattern
            .compile("(?<![^\\s(])(?:`[^`]*`|(?:" + COMMANDS + ")(?: --[a-z-]+)*|" + UNIX_COMMAND
                    + "|[^\\s(]\\S*?)(?=[.,;:)]*(?:\\s|$))");
    /** An option, a path, an identifier, or a word with a character that Markdown would interpret. */
    private static final Pattern LITERAL = Pattern
            .compile(UNIX_COMMAND + "|nokv.*|postgresql|[a-z:-]+:[A-Z]+|"
                    + "[-.'+].*|[A-Z]{2,}(:[A-Z]+)?|:[A-Z]+|.*([_*\\\\|@=<\\[#]|(?<!\\d)/|[a-zA-Z\\d]\\.[a-zA-Z]).*");
    private static final Set<String> ACRONYMS = Set.of("ACL", "AI", "AWS", "CA", "CPU", "CSV", "FUSE", "GCS", "HTTP",
            "HTTPS", "ID", "JDBC",
            "JSON", "MCP", "NUL", "NULL", "PEM", "SASL", "SDK", "SIGINT", "SIGTERM", "SQL", "SQS", "SSO", "TLS", "TSV",
            "TTL", "UTC",
            "URI", "URL");

    private Markdown() {}

    /** Returns a plain description with its literals as code spans. */
    static String text(String plain) {
        return TOKEN.matcher(plain).replaceAll(token -> {
            String word = token.group();
            boolean isLiteral = !word.contains("`") && !word.contains("\"") && !ACRONYMS.contains(word)
                    && LITERAL.matcher(word).matches();
            return Matcher.quoteReplacement(isLiteral ? code(word) : word);
        }).replace("` `", " ");
    }

    static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    static String codes(Collection<String> texts) {
        return texts.stream().map(Markdown::code).collect(Collectors.joining(", "));
    }

    static String header(String... columns) {
        return row(columns) + "|---".repeat(columns.length) + "|\n";
    }

    static String row(String... cells) {
        return Stream.of(cells).map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
                .collect(Collectors.joining("|", "|", "|\n"));
    }
}
