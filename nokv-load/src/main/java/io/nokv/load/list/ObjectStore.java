package io.nokv.load.list;

import java.io.IOException;
import java.io.InputStream;

/** Read access to the objects behind {@code s3://} addresses. */
@FunctionalInterface
public interface ObjectStore {
    /** Opens the object at {@code s3://bucket/key}. */
    InputStream open(String address) throws IOException;
}
