/** The transfers of blobs for clients that cannot access the blob store. Read {@link io.nokv.server.blobs.BlobServer} first. */
package io.nokv.server.blobs;
