/**
 * The S3 gateway of {@code nokv s3}. It changes names through the namespace client, and bytes through {@link io.nokv.content}.
 *
 * <pre>
 * S3Server                      the handler of requests
 *  S3Call                       the implemented calls, with the parameters and headers that each accepts
 *  KeyFile, UserKeys            the secrets of access keys, and a client for the user of each
 *  SignatureV4, PayloadBody     authentication, and the request body with its checksums
 *  BucketCalls                  the calls on buckets: Listing, Versions, Events
 *  ObjectCalls                  the calls on one object: Download, Uploads and UploadListing (multipart), Preconditions
 *  Objects                      the changes of the namespace, one transaction each
 *  SnapshotBucket                a snapshot that is served as a read-only bucket
 *  ObjectData                   the bytes of a new object or part, in the blob store
 * </pre>
 *
 * Each request runs on the thread of its connection; see {@link io.nokv.gateway.http}.
 */
package io.nokv.gateway.s3;
