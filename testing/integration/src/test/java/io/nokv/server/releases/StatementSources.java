package io.nokv.server.releases;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.server.releases.SqlScript.Mode;
import io.nokv.server.releases.SqlScript.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the SQL of a release: its test scripts, the code in its manual, and the string literals of its tests and examples. */
final class StatementSources {
    private static final Pattern QUERY_OR_CHANGE = Pattern
            .compile("(?is)\\(*(SELECT|WITH|VALUES|TABLE|EXPLAIN|DESCRIBE|INSERT|UPDATE|DELETE)\\s.*");
    private static final Pattern DEFINITION = Pattern.compile("(?s)(CREATE|DROP|ALTER|GRANT|REVOKE|TRUNCATE)\\s.*");
    private static final Pattern SETTING = Pattern.compile("(?s)(SET|RESET|SHOW)\\s.*");
    /** Statements that wait, end sessions or generate many rows. */
    private static final Pattern DISRUPTIVE = Pattern.compile(
            "(?is)pg_sleep|timeout *=> *[1-9]|pg_terminate|pg_cancel|(entries \\w+, ){3}"
                    + "|(generate_series|recursive|repeat|array_fill|[lr]pad).*[\\d_]{3}0");
    private static final Pattern MARKDOWN_CODE = Pattern.compile("(?s)```[^\n]*\n(.*?)```|`([^`]+)`");
    private static final String STRING = "\"(?:[^\"\\\\\n]++|\\\\.)*+\"";
    /** A text block, a character, a comment, or string literals that are joined by {@code +}. */
    private static final Pattern JAVA_LITERAL = Pattern
            .compile("(?s)\"\"\"\n(.*?)\"\"\"|'\\\\?.'|//[^\n]*|/\\*.*?\\*/|(" + STRING + "(?:\\s*\\+\\s*" + STRING
                    + ")*+)");
    private static final Pattern JAVA_STRING = Pattern.compile(STRING);
    private static final Pattern UNICODE_ESCAPE = Pattern.compile("(?<!\\\\)\\\\u(\\p{XDigit}{4})");
    private static final int MAX_STATEMENT_CHARACTERS = 2_000;

    private final Map<String, SqlScript> scripts = new LinkedHashMap<>();

    private StatementSources() {}

    /** Returns the scripts of a release, without results. Many of the statements are fragments that fail. */
    static List<SqlScript> of(Release release) throws IOException, InterruptedException {
        StatementSources sources = new StatementSources();
        for (String file : release.files(".*\\.iq")) {
            sources.addScript(Path.of(file).getFileName().toString(), release.source(file));
        }
        for (String line : Release.lines(Release.RECORDS.resolve("regressions.sql"))) {
            sources.add("regressions", false, line);
            sources.add("regressions", true, line);
        }
        for (String file : release.files("(?!docs/decisions/).*\\.md")) {
            for (Matcher code = MARKDOWN_CODE.matcher(release.source(file)); code.find();) {
                if (code.group(1) != null) {
                    Stream.of(code.group(1).split("\n\n", -1)).flatMap(part -> SqlLexer.split(part).stream())
                            .forEach(sql -> sources.add("manual", false, sql.replaceAll("(?m)^\\s*--.*\n", "")));
                } else {
                    String span = code.group(2).replace("\\|", "|");
                    boolean isExpression = span.matches("(?s).*(\\(|::|').*")
                            && !QUERY_OR_CHANGE.matcher(span).matches()
                            && !DEFINITION.matcher(span).matches() && !SETTING.matcher(span).matches();
                    sources.add("manual", false, isExpression ? "SELECT " + span : span);
                }
            }
        }
        for (String file : release.files("(?!nokv-kv/)(.*/src/test/|examples/).*\\.java")) {
            String source = release.source(file);
            boolean postgres = file.contains("/postgres/") || source.contains("org.postgresql")
                    || source.contains("jdbc:postgresql");
            literals(source).forEach(sql -> sources.add("tests", postgres, sql));
        }
        return List.copyOf(sources.scripts.values());
    }

    private void addScript(String name, String text) {
        StringBuilder open = new StringBuilder();
        for (String line : text.lines().toList()) {
            if (open.isEmpty() && line.matches("(?s)\\s*|#.*|[|>=!]( .*)?")) {
                continue;
            }
            open.append(line).append('\n');
            if (line.stripTrailing().endsWith(";")) {
                script(name, Mode.SESSION).add(new Step(open.toString().strip().replaceFirst(";$", ""), ""));
                open.setLength(0);
            }
        }
    }

    private void add(String source, boolean postgres, String text) {
        String sql = text.strip().replaceFirst(";$", "");
        if (sql.length() > MAX_STATEMENT_CHARACTERS || DISRUPTIVE.matcher(sql).find()
                || sql.codePoints().anyMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE)) {
            return;
        }
        if (SETTING.matcher(sql).matches() || (postgres && QUERY_OR_CHANGE.matcher(sql).matches())) {
            script(source + "-postgres", Mode.POSTGRES).add(new Step(sql, ""));
        } else if (QUERY_OR_CHANGE.matcher(sql).matches()) {
            script(source, Mode.ROLLBACK).add(new Step(sql, ""));
        } else if (DEFINITION.matcher(sql).matches()) {
            script(source + "-definitions", Mode.SESSION).add(new Step(sql, ""));
        }
    }

    private List<Step> script(String name, Mode mode) {
        return scripts.computeIfAbsent(name, _ -> new SqlScript(name, mode, new ArrayList<>())).steps();
    }

    private static List<String> literals(String source) {
        List<String> literals = new ArrayList<>();
        for (Matcher literal = JAVA_LITERAL.matcher(source); literal.find();) {
            if (literal.group(1) != null) {
                literals.addAll(SqlLexer.split(unescape(literal.group(1).stripIndent())));
            } else if (literal.group(2) != null) {
                StringBuilder joined = new StringBuilder();
                JAVA_STRING.matcher(literal.group(2)).results()
                        .forEach(part -> joined.append(part.group(), 1, part.group().length() - 1));
                literals.add(unescape(joined.toString()));
            }
        }
        return literals;
    }

    private static String unescape(String text) {
        return UNICODE_ESCAPE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(
                        SqlScript.escape(Character.toString(Integer.parseInt(match.group(1), 16)))))
                .translateEscapes();
    }
}
