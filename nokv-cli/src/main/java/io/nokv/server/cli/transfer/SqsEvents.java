package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.s3.CredentialsUnavailableException;
import io.nokv.content.s3.S3Clients;
import io.nokv.load.bucket.S3Events;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.SqsClientBuilder;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;

/**
 * Receives the event notifications of a bucket from an SQS queue, while the follower is active. A message is deleted once it is a hint: if the follower
 * then dies, the next one starts with a comparison.
 */
final class SqsEvents implements AutoCloseable {
    private static final int RECEIVERS = 8;
    private static final int MAX_MESSAGES = 10;
    private static final int WAIT_SECONDS = 20;
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Pattern AWS_HOST = Pattern.compile("sqs\\.([a-z0-9-]+)\\.amazonaws\\.com(\\.cn)?");

    private final SqsClient client;
    private final String queue;
    private final S3Events events;
    private final Consumer<String> notices;
    private volatile boolean closed;

    /** Checks that the queue can be read with the credentials of {@code s3}, and starts to receive. */
    SqsEvents(URI queue, S3Clients s3, S3Events events, Consumer<String> notices) {
        this.queue = queue.toString();
        this.events = events;
        this.notices = notices;
        SqsClientBuilder builder = s3.configure(SqsClient.builder(), queue).endpointOverride(queue.resolve("/"));
        Matcher host = AWS_HOST.matcher(queue.getHost());
        this.client = (host.matches() ? builder.region(Region.of(host.group(1))) : builder).build();
        try {
            client.receiveMessage(receive -> receive.queueUrl(this.queue).waitTimeSeconds(0).visibilityTimeout(0));
        } catch (SdkException | CredentialsUnavailableException e) {
            client.close();
            throw new CommandFailure(ExitCode.FAILED, failure(e));
        }
        for (int i = 0; i < RECEIVERS; i++) {
            boolean reports = i == 0;
            Thread.ofPlatform().daemon().name("nokv-follow-sqs").start(() -> receive(reports));
        }
    }

    private String failure(RuntimeException cause) {
        return "cannot read the queue " + queue + ": " + cause.getMessage();
    }

    private void receive(boolean reports) {
        while (!closed) {
            try {
                if (events.hints().isOpen()) {
                    accept(client.receiveMessage(receive -> receive.queueUrl(queue).maxNumberOfMessages(MAX_MESSAGES)
                            .waitTimeSeconds(WAIT_SECONDS)).messages());
                } else {
                    LockSupport.parkNanos(IDLE_NANOS);
                }
                if (reports) {
                    events.hints().queueRecovered();
                }
            } catch (SdkException | CredentialsUnavailableException | IllegalStateException e) {
                if (reports && !closed) {
                    events.hints().queueFailed(failure(e), e instanceof QueueDoesNotExistException);
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private void accept(List<Message> messages) {
        if (messages.isEmpty() || !events.hints().isOpen()) {
            return;
        }
        for (Message message : messages) {
            if (!events.accept(message.body().getBytes(UTF_8))) {
                notices.accept("the message " + message.messageId() + " of the queue is no event notification of S3");
            }
        }
        client.deleteMessageBatch(delete -> delete.queueUrl(queue)
                .entries(IntStream.range(0, messages.size())
                        .mapToObj(i -> DeleteMessageBatchRequestEntry.builder().id(String.valueOf(i))
                                .receiptHandle(messages.get(i).receiptHandle()).build())
                        .toList()));
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
