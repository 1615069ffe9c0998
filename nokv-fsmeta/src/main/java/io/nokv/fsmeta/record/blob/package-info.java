/** The values of the rows that count and hold blobs. {@link io.nokv.fsmeta.record.ContentKeys} has their keys. */
package io.nokv.fsmeta.record.blob;
