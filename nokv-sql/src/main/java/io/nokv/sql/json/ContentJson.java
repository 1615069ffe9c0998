package io.nokv.sql.json;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.CompositeLimit;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** The JSON form of a file's content, which is the value of the column {@code files.content}. */
public final class ContentJson {
    /** The value for a file that the user may not read. Unlike NULL, it cannot be copied unnoticed. */
    public static final String HIDDEN = "{\"kind\": \"HIDDEN\"}";

    private static final Set<String> MEMBERS = Set.of("kind", "size", "location", "version_id", "etag", "checksum",
            "data", "extents", "private");
    private static final int EXTENT_FIELDS = 5;

    private ContentJson() {}

    /**
     * Returns the JSON text of a content with all its extents.
     *
     * @param pages reads the page that starts at an offset
     * @param isPrivate returns whether a new copy of the file must be private
     */
    public static String format(LongFunction<ContentPage> pages, BooleanSupplier isPrivate) {
        ContentPage page = pages.apply(0);
        Content content = page.content();
        StringBuilder out = new StringBuilder("{\"kind\":\"" + content.kind() + "\",\"size\":" + content.size());
        if (isPrivate.getAsBoolean()) {
            out.append(",\"private\":true");
        }
        append("location", content.location(), out);
        append("version_id", content.versionId(), out);
        append("etag", content.etag(), out);
        append("checksum", content.checksum(), out);
        append("data", Base64.getEncoder().encodeToString(content.data()), out);
        if (content.kind() == Content.Kind.EXTENTS) {
            out.append(",\"extents\":[");
            String separator = "[";
            while (true) {
                for (Extent extent : page.content().extents()) {
                    out.append(separator).append(extent.offset()).append(',').append(extent.length()).append(",\"")
                            .append(extent.blob()).append("\",").append(extent.blobOffset()).append(',')
                            .append(extent.checksumOffset()).append(']');
                    separator = ",[";
                }
                CompositeLimit.checkText(out);
                if (page.next() == 0) {
                    break;
                }
                page = pages.apply(page.next());
            }
            out.append(']');
        }
        return out.append('}').toString();
    }

    private static void append(String member, String text, StringBuilder out) {
        if (!text.isEmpty()) {
            JsonSyntax.quote(text, out.append(",\"").append(member).append("\":"));
        }
    }

    /** Returns the content of a value, or fails with 22023. The namespace checks that its parts fit together. */
    public static Content parse(Jsonb value) {
        if (value.kind() != JsonValue.Kind.OBJECT) {
            throw invalid("it is not a JSON object");
        }
        value.members().stream().filter(member -> !MEMBERS.contains(member.getKey())).findFirst().ifPresent(member -> {
            throw invalid("it has the unknown member \"" + member.getKey() + "\"");
        });
        if (text(value, "kind").equals("HIDDEN")) {
            throw SqlState.NOT_PERMITTED.failure("cannot copy the content of a file that the user may not read")
                    .withHint("omit such files with the condition content ->> 'kind' IS DISTINCT FROM 'HIDDEN'");
        }
        return new Content(kind(text(value, "kind")), number("size", text(value, "size")), extents(value),
                text(value, "location"), data(text(value, "data")), text(value, "checksum"), text(value, "version_id"),
                text(value, "etag"));
    }

    /** Returns whether a value comes from a file with a private mode, or fails with 22023. */
    public static boolean isPrivate(Jsonb value) {
        Jsonb member = value.kind() == JsonValue.Kind.OBJECT ? value.member("private") : null;
        if (member != null && member.kind() != JsonValue.Kind.BOOLEAN) {
            throw invalid("its \"private\" is not true or false");
        }
        return member != null && "true".equals(member.unquoted());
    }

    private static Content.Kind kind(String name) {
        try {
            return Content.Kind.valueOf(name);
        } catch (IllegalArgumentException _) {
            throw invalid("its \"kind\" is not NONE, EXTENTS, LOCATION or INLINE");
        }
    }

    private static byte[] data(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            throw invalid("its \"data\" is not Base64");
        }
    }

    private static List<Extent> extents(Jsonb value) {
        Jsonb listed = value.member("extents");
        if (listed == null) {
            return new ArrayList<>();
        }
        if (listed.kind() != JsonValue.Kind.ARRAY) {
            throw invalid("its \"extents\" are not an array");
        }
        List<Extent> extents = new ArrayList<>();
        for (Jsonb extent : listed.elements()) {
            if (extent.kind() != JsonValue.Kind.ARRAY || extent.elements().size() != EXTENT_FIELDS) {
                throw invalid("an extent is not [offset, length, blob, blob offset, checksum offset]");
            }
            List<String> fields = extent.elements().stream().map(field -> Objects.toString(field.unquoted(), ""))
                    .toList();
            extents.add(new Extent(number("offset", fields.get(0)), number("length", fields.get(1)),
                    BlobId.parse(fields.get(2)), number("blob offset", fields.get(3)),
                    number("checksum offset", fields.get(4))));
        }
        return extents;
    }

    private static String text(Jsonb object, String member) {
        Jsonb found = object.member(member);
        return found == null ? "" : Objects.toString(found.unquoted(), "");
    }

    private static long number(String what, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            throw invalid("the " + what + " is missing or is not an integer");
        }
    }

    private static SqlFailure invalid(String problem) {
        return SqlState.INVALID_PARAMETER.failure("invalid value for the column \"content\": " + problem)
                .withHint("take it from the column \"content\" of another file, or set the column \"location\"");
    }
}
