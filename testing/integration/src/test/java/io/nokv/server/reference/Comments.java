package io.nokv.server.reference;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The reader of the Javadoc comments in one module. It returns them as Markdown. */
record Comments(String module) {
    /** Returns the comment of an enum constant. */
    Optional<String> of(Enum<?> constant) {
        return before(constant.getDeclaringClass(), constant.name() + "[(,;]");
    }

    /** Returns the text of a record component's {@code param} tag, which must exist. */
    String of(RecordComponent field) {
        Class<?> owner = field.getDeclaringRecord();
        Matcher tag = Pattern.compile("@param " + field.getName() + " (.*?)(?= @param |$)")
                .matcher(before(owner, "public record " + owner.getSimpleName() + "\\(").orElse(""));
        if (!tag.find()) {
            throw new IllegalStateException(
                    owner.getSimpleName() + " needs @param " + field.getName() + " for the manual");
        }
        return tag.group(1);
    }

    private Optional<String> before(Class<?> type, String declaration) {
        String source = read(module + "/src/main/java/" + type.getNestHost().getName().replace('.', '/') + ".java");
        return Pattern.compile("\\*/\\s*" + declaration).matcher(source).results().findFirst()
                .map(end -> source.substring(source.lastIndexOf("/**", end.start()) + "/**".length(), end.start())
                        .replaceAll("\n *\\* *", " ").replaceAll("\\{@(?:code|link) ([^}]*)}", "`$1`").strip());
    }

    static String read(String file) {
        try {
            return Files.readString(SourceTree.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
