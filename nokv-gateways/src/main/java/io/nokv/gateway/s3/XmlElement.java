package io.nokv.gateway.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/** An element of a request body. */
record XmlElement(String name, String text, List<XmlElement> children) {
    private static final int MAX_BYTES = 8 << 20;
    private static final int MAX_DEPTH = 8;

    /** Reads a whole body, and returns its root element. An empty body gives a root without children. */
    static XmlElement parse(InputStream body) throws IOException {
        byte[] bytes = body.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw S3Error.MALFORMED_XML.because("the body exceeds the limit of " + MAX_BYTES + " bytes");
        } else if (bytes.length == 0) {
            return new XmlElement("", "", List.of());
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new ByteArrayInputStream(bytes));
            reader.nextTag();
            return read(reader, 1);
        } catch (XMLStreamException e) {
            throw S3Error.MALFORMED_XML.because("the body is not well-formed XML: " + e.getMessage());
        }
    }

    private static XmlElement read(XMLStreamReader reader, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw S3Error.MALFORMED_XML.because("the elements are nested deeper than " + MAX_DEPTH + " levels");
        }
        String name = reader.getLocalName();
        StringBuilder text = new StringBuilder();
        List<XmlElement> children = new ArrayList<>();
        for (int event = reader.next(); event != XMLStreamConstants.END_ELEMENT; event = reader.next()) {
            if (event == XMLStreamConstants.START_ELEMENT) {
                children.add(read(reader, depth + 1));
            } else if (event == XMLStreamConstants.CHARACTERS || event == XMLStreamConstants.CDATA) {
                text.append(reader.getText());
            }
        }
        return new XmlElement(name, text.toString(), children);
    }

    List<XmlElement> all(String child) {
        return children.stream().filter(element -> element.name.equals(child)).toList();
    }

    /** Returns the text of the first child of that name, or null if there is none. */
    @Nullable
    String textOf(String child) {
        for (XmlElement element : children) {
            if (element.name.equals(child)) {
                return element.text;
            }
        }
        return null;
    }

    /** @throws S3Exception NOT_IMPLEMENTED if a child has another name */
    void requireChildren(Predicate<String> isImplemented) {
        for (XmlElement child : children) {
            if (!isImplemented.test(child.name)) {
                throw S3Error.NOT_IMPLEMENTED
                        .because("the element " + child.name + " in " + name + " is not implemented");
            }
        }
    }
}
