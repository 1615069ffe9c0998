package io.nokv.sql.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import java.time.Instant;

/** The open problems of a followed source, as the column {@code sources.problems} shows them. */
public final class ProblemsJson {
    private ProblemsJson() {}

    /** Returns an array of the problems. {@code path} is that of the followed directory. */
    public static Jsonb of(Source source, String path) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (SourceHealth.Problem problem : source.problems()) {
            String separator = path.endsWith("/") || problem.path().isEmpty() ? "" : "/";
            all.addObject().put("path", path + separator + problem.path().replace("\0", "\\x00"))
                    .put("message", problem.message().replace("\0", "\\x00"))
                    .put("since",
                            problem.sinceMillis() == 0 ? null : Instant.ofEpochMilli(problem.sinceMillis()).toString())
                    .put("fails_waits", problem.failsWaits());
        }
        return Jsonb.parse(all.toString());
    }
}
