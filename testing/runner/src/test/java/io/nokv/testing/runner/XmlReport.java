package io.nokv.testing.runner;

import io.nokv.testing.runner.Event.Kind;
import java.util.List;
import java.util.Locale;

/** The results of one class in JUnit's XML format, which hosted CI systems display. */
final class XmlReport {
    private XmlReport() {}

    /** Returns the document for the events of a job. Each invocation of a parameterized method is a test case. */
    static String of(Job job, List<Event> events) {
        StringBuilder cases = new StringBuilder();
        long millis = 0;
        for (Event event : events) {
            String start = "  <testcase classname=\"" + job.className() + "\" name=\"" + escape(event.test()) + "\">";
            switch (event.kind()) {
                case PASSED -> cases.append(start + "</testcase>\n");
                case FAILED -> cases.append(start + "<failure>" + escape(event.detail()) + "</failure></testcase>\n");
                case SKIPPED ->
                    cases.append(start + "<skipped message=\"" + escape(event.detail()) + "\"/></testcase>\n");
                // The time of the class comes after those of its methods.
                case TIME -> millis = Long.parseLong(event.detail().split("\t", -1)[0]);
                case OTHER_TIER, DONE -> {}
            }
        }
        long failed = count(events, Kind.FAILED);
        long skipped = count(events, Kind.SKIPPED);
        return String.format(Locale.ROOT, """
                <?xml version="1.0" encoding="UTF-8"?>
                <testsuite name="%s" tests="%d" failures="%d" errors="0" skipped="%d" time="%.3f">
                %s</testsuite>
                """, job.className(), count(events, Kind.PASSED) + failed + skipped, failed, skipped, millis / 1000.0,
                cases);
    }

    private static long count(List<Event> events, Kind kind) {
        return events.stream().filter(event -> event.kind() == kind).count();
    }

    /** Escapes markup, and replaces the characters that XML cannot hold. */
    private static String escape(String text) {
        return text.replaceAll("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\x{FFFE}\\x{FFFF}]", "?").replace("&", "&amp;")
                .replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&quot;");
    }
}
