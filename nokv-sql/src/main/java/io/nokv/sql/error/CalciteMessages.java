package io.nokv.sql.error;

import io.nokv.sql.api.SqlFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.runtime.CalciteResource;
import org.apache.calcite.runtime.Resources;
import org.jspecify.annotations.Nullable;

/**
 * The translation of Calcite's messages, by the table in {@code calcite-messages.txt}. Calcite's exceptions carry only a formatted text, so a message is
 * recognized by the template that Calcite declares for its key. Thread-safe.
 */
final class CalciteMessages {
    private static final Pattern THEIR_ARGUMENT = Pattern.compile("\\{(\\d)[^}]*}");
    private static final Pattern OUR_ARGUMENT = Pattern.compile("\\{(\\d)(?::(\\w+))?}");
    /** Longer messages quote a large part of the statement. They stay untranslated, which bounds the time for matching. */
    private static final int MAX_LENGTH = 4_000;
    private static final List<Map.Entry<Pattern, String>> TYPE_NAMES = Stream
            .of("<recordtype\\([^<>]*\\)>=record", "recordtype\\(.*\\)=record", "<(\\w[^<>]*)>=$1",
                    "family\\[id.(\\w+)]=$1", " array\\b=[]", " not null|`=",
                    "\\b(?:varchar|char|character)\\b(?:\\(\\d+\\))?=text", "\\b(?:var)?binary\\b(?:\\(\\d+\\))?=bytea",
                    "\\bdecimal\\b(?:\\([\\d, ]+\\))?=numeric", "\\bdouble\\b=double precision",
                    "\\b(?:null|other)\\b=unknown",
                    "\\b(timestamp|time)\\(\\d\\)=$1", "\\$scalar_query=subquery", "(?:nokv_|\\$)(?=\\w+\\()=")
            .map(rule -> Map.entry(Pattern.compile(rule.substring(0, rule.lastIndexOf('='))),
                    rule.substring(rule.lastIndexOf('=') + 1)))
            .toList();
    /** The longest template comes first, because an argument of a shorter one can match its additional words. */
    private static final List<Entry> ENTRIES = load();

    /** @param template has the group {@code aN} for Calcite's argument N */
    private record Entry(Pattern template, int fixedLength, SqlState state, String wording, @Nullable String hint) {}

    private CalciteMessages() {}

    private static List<Entry> load() {
        Map<String, String> templates = new HashMap<>();
        for (Method method : CalciteResource.class.getMethods()) {
            Resources.BaseMessage template = method.getAnnotation(Resources.BaseMessage.class);
            if (template != null) {
                templates.put(method.getName(), template.value().replace("''", "'"));
            }
        }
        try (InputStream in = Objects
                .requireNonNull(CalciteMessages.class.getResourceAsStream("calcite-messages.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#")).map(line -> line.split(" \\| ", -1))
                    .map(fields -> entry(Objects.requireNonNull(templates.get(fields[0]), fields[0]),
                            SqlState.valueOf(fields[1]), fields[2], fields.length > 3 ? fields[3] : null))
                    .sorted(Comparator.comparingInt(Entry::fixedLength).reversed()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Entry entry(String template, SqlState state, String wording, @Nullable String hint) {
        String regex = THEIR_ARGUMENT.matcher(Pattern.quote(template)).replaceAll("\\\\E(?<a$1>.*?)\\\\Q");
        return new Entry(Pattern.compile(regex, Pattern.DOTALL),
                THEIR_ARGUMENT.matcher(template).replaceAll("").length(),
                state, wording, hint);
    }

    /** Returns null for a message that the table does not have. */
    static @Nullable SqlFailure translate(Throwable error) {
        String message = String.valueOf(error.getMessage());
        for (Entry entry : message.length() > MAX_LENGTH ? List.<Entry>of() : ENTRIES) {
            Matcher theirs = entry.template.matcher(message);
            if (theirs.matches()) {
                SqlFailure failure = entry.state.failure(OUR_ARGUMENT.matcher(entry.wording).replaceAll(
                        ours -> Matcher.quoteReplacement(shown(theirs.group("a" + ours.group(1)), ours.group(2)))),
                        error);
                return entry.hint == null ? failure : failure.withHint(entry.hint);
            }
        }
        return null;
    }

    private static String shown(String argument, @Nullable String style) {
        // Calcite numbers the columns that have no name from 0.
        String text = argument.replaceAll("EXPR\\$\\d+", "?column?");
        if (style == null) {
            return text;
        }
        text = text.toLowerCase(Locale.ROOT);
        if (style.equals("types")) {
            text = text.replaceAll("^'|'$", "");
            for (Map.Entry<Pattern, String> name : TYPE_NAMES) {
                text = name.getKey().matcher(text).replaceAll(name.getValue());
            }
        }
        return text;
    }
}
