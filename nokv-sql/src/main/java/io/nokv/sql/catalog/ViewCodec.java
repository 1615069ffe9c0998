package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/**
 * The encoding of a view in {@link StoredView#query}. Since format 7, a line with the binding precedes the text. No query starts like that line, so an earlier
 * release rejects the view instead of misreading it.
 */
public final class ViewCodec {
    private static final String BINDING = "#binding ";

    private ViewCodec() {}

    public static String encode(ViewDefinition view) {
        ViewDefinition.Binding binding = view.binding();
        if (binding == null) {
            return view.query();
        }
        DefinitionCodec.Output out = new DefinitionCodec.Output();
        out.text(binding.label());
        out.text(binding.dialect() == null ? null : binding.dialect().name());
        out.list(binding.sources(), source -> {
            List.of(source.reference().schema(), source.reference().name(), source.reference().version(),
                    source.current()).forEach(out::text);
            out.number(source.id());
            out.list(source.columns(), column -> {
                out.text(column.label());
                out.number(column.current().id());
                out.text(column.current().label());
                out.text(column.current().type().name());
            });
        });
        return BINDING + Base64.getEncoder().encodeToString(out.bytes.toByteArray()) + "\n" + view.query();
    }

    /** Decodes a view. Fails with XX001 if its binding is damaged. */
    public static ViewDefinition decode(StoredView view) {
        List<Column> columns = view.columns().stream()
                .map(field -> new Column(field.name(), view.name(), Column.Type.valueOf(field.type()), 0, 0, true, ""))
                .toList();
        String text = view.query();
        if (!text.startsWith(BINDING)) {
            return new ViewDefinition(view.name(), columns, text, null);
        }
        try {
            int end = text.indexOf('\n');
            DefinitionCodec.Input in = new DefinitionCodec.Input(
                    ByteBuffer.wrap(Base64.getDecoder().decode(text.substring(BINDING.length(), end))));
            String label = in.text();
            String dialect = in.optionalText();
            return new ViewDefinition(view.name(), columns, text.substring(end + 1),
                    new ViewDefinition.Binding(label, dialect == null ? null : Dialect.valueOf(dialect),
                            in.list(() -> source(in))));
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException
                | ArithmeticException e) {
            throw SqlState.CORRUPTION.failure(
                    "the definition of view " + view.name() + " is damaged; restore the mount from a backup", e);
        }
    }

    private static ViewSource source(DefinitionCodec.Input in) {
        return new ViewSource(new ViewSource.Reference(in.text(), in.text(), in.text()), in.text(), false, in.number(),
                in.list(() -> new ViewSource.BoundColumn(in.text(),
                        new RelationShape.Attribute(in.integer(), in.text(), Column.Type.valueOf(in.text())))));
    }
}
