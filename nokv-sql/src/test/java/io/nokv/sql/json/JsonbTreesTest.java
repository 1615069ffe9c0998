package io.nokv.sql.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.ByteReader;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonbTreesTest {
    @Test
    void aSpilledValueIsReadBackUnchanged() {
        for (String text : List.of("null", "{}", "[]", "\"\"", "[true, false, 1.500, 1e30, -1e-30, \"é😀\\n\"]",
                "{\"bb\": {\"a\": [null, {}]}, \"c\": 0.0, \"é\": \"" + "x".repeat(500) + "\"}")) {
            Jsonb value = Jsonb.parse(text);
            ByteReader in = new ByteReader(JsonbTrees.encode(value));
            JsonValue read = JsonbTrees.read(in);
            assertEquals(value.toString(), read.toString());
            assertEquals(value, read);
            assertEquals(0, in.remaining());
        }
    }
}
