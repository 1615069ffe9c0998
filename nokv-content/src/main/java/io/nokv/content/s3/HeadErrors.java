package io.nokv.content.s3;

import java.net.HttpURLConnection;
import software.amazon.awssdk.services.s3.DelegatingS3Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A client whose HeadObject reports why it was rejected. A response to HEAD has no body, so an expired key, which is retried, looks like a missing
 * permission, which is not. A GET of the first byte returns the error's code.
 */
final class HeadErrors extends DelegatingS3Client {
    HeadErrors(S3Client client) {
        super(client);
    }

    @Override
    public HeadObjectResponse headObject(HeadObjectRequest head) {
        try {
            return super.headObject(head);
        } catch (S3Exception e) {
            if (e.statusCode() != HttpURLConnection.HTTP_BAD_REQUEST
                    && e.statusCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
        }
        try {
            getObject(get -> get.bucket(head.bucket()).key(head.key()).versionId(head.versionId()).range("bytes=0-0"))
                    .abort();
        } catch (S3Exception e) {
            // An empty object has no first byte.
            if (e.statusCode() != 416) {
                throw e;
            }
        }
        // The key has been replaced meanwhile.
        return super.headObject(head);
    }
}
