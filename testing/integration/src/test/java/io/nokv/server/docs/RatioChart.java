package io.nokv.server.docs;

import com.google.errorprone.annotations.FormatMethod;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * A horizontal bar chart of ratios, as SVG. The scale is logarithmic and bars start at 1, so that "twice as fast" and "half as fast" have the
 * same length. The chart paints its own background, so it is readable on light and dark pages.
 *
 * @param series the legend, with one name per bar of a row; empty if each row has one bar
 */
record RatioChart(String title, String subtitle, List<String> series, List<Row> rows) {
    private static final int WIDTH = 800;
    private static final int MARGIN = 20;
    private static final int LABELS_END = 280;
    private static final int PLOT_START = 332;
    private static final int PLOT_END = 745;
    private static final int BAR_PITCH = 12;
    private static final int ROW_GAP = 8;
    private static final int HEADING_HEIGHT = 28;
    private static final List<Double> TICKS = List.of(0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0,
            100.0, 200.0);
    private static final String STYLE = """
            <style>
            svg { --card: #fff; --ink: #0b0b0b; --soft: #52514e; --line: #e1e0d9; --s0: #2a78d6; --s1: #eb6834; }
            @media (prefers-color-scheme: dark) { svg { --card: #1a1a19; --ink: #fff; --soft: #c3c2b7; --line: #3a3a36; --s0: #3987e5; --s1: #d95926; } }
            text { font-family: system-ui, -apple-system, "Segoe UI", sans-serif; font-size: 13px; fill: var(--ink); }
            .card { fill: var(--card); stroke: var(--line); } .title { font-size: 17px; font-weight: 600; } .heading { font-weight: 600; }
            .soft { fill: var(--soft); } .value { font-size: 11px; fill: var(--soft); } .grid { stroke: var(--line); } .parity { stroke: var(--soft); }
            .s0 { fill: var(--s0); } .s1 { fill: var(--s1); }
            </style>
            """;

    /** A labeled group of bars. A row without ratios is a heading. */
    record Row(String label, List<Double> ratios) {
        static Row heading(String label) {
            return new Row(label, List.of());
        }

        private int height() {
            return ratios.isEmpty() ? HEADING_HEIGHT : ratios.size() * BAR_PITCH + ROW_GAP;
        }
    }

    String svg() {
        int top = series.isEmpty() ? 84 : 108;
        int bottom = top + rows.stream().mapToInt(Row::height).sum();
        StringBuilder svg = new StringBuilder(format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%1$d\" height=\"%2$d\""
                        + " viewBox=\"0 0 %1$d %2$d\" role=\"img\">\n<title>%3$s</title>\n",
                WIDTH, bottom + MARGIN, escape(title)));
        svg.append(STYLE)
                .append(format("<rect class=\"card\" x=\"0.5\" y=\"0.5\" width=\"%d\" height=\"%d\" rx=\"8\"/>\n",
                        WIDTH - 1, bottom + MARGIN - 1));
        svg.append(text("title", MARGIN, 32, "start", title)).append(text("soft", MARGIN, 52, "start", subtitle));
        for (int i = 0; i < series.size(); i++) {
            int x = MARGIN + i * (PLOT_START - MARGIN);
            svg.append(format("<rect class=\"s%d\" x=\"%d\" y=\"67\" width=\"10\" height=\"10\" rx=\"2\"/>\n", i, x))
                    .append(text("soft", x + 16, 77, "start", series.get(i)));
        }
        for (double tick : TICKS) {
            if (tick >= min() && tick <= max()) {
                svg.append(format("<line class=\"%s\" x1=\"%2$.1f\" x2=\"%2$.1f\" y1=\"%3$d\" y2=\"%4$d\"/>\n",
                        tick == 1 ? "parity" : "grid", x(tick), top - 4, bottom))
                        .append(text("value", x(tick), top - 9, "middle",
                                BigDecimal.valueOf(tick).stripTrailingZeros().toPlainString() + "×"));
            }
        }
        int y = top;
        for (Row row : rows) {
            draw(row, y, svg);
            y += row.height();
        }
        return svg.append("</svg>\n").toString();
    }

    private void draw(Row row, int top, StringBuilder svg) {
        if (row.ratios().isEmpty()) {
            svg.append(text("heading", MARGIN, top + 20, "start", row.label()));
            return;
        }
        svg.append(text("label", LABELS_END, top + row.height() / 2 + 4, "end", row.label()));
        for (int i = 0; i < row.ratios().size(); i++) {
            double ratio = row.ratios().get(i);
            int y = top + ROW_GAP / 2 + i * BAR_PITCH;
            boolean ahead = ratio >= 1;
            svg.append(format("<rect class=\"s%d\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" rx=\"2\"/>\n", i,
                    Math.min(x(1), x(ratio)), y, Math.max(1, Math.abs(x(ratio) - x(1))), BAR_PITCH - 2));
            BigDecimal rounded = BigDecimal.valueOf(ratio).round(new MathContext(2));
            svg.append(text("value", x(ratio) + (ahead ? 5 : -5), y + 9, ahead ? "start" : "end",
                    rounded.toPlainString() + "×"));
        }
    }

    private DoubleStream ratios() {
        return rows.stream().flatMap(row -> row.ratios().stream()).mapToDouble(Double::doubleValue);
    }

    private double min() {
        return Math.min(0.5, ratios().min().orElseThrow());
    }

    private double max() {
        return Math.max(2, ratios().max().orElseThrow());
    }

    private double x(double ratio) {
        return PLOT_START + (PLOT_END - PLOT_START) * StrictMath.log(ratio / min()) / StrictMath.log(max() / min());
    }

    private static String text(String style, double x, int y, String anchor, String content) {
        return format("<text class=\"%s\" x=\"%.1f\" y=\"%d\" text-anchor=\"%s\">%s</text>\n", style, x, y, anchor,
                escape(content));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    @FormatMethod
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
