/**
 * The HTTP/1.1 server of the S3 gateway. One thread reads a request, handles it and writes the response, so a request needs no handover between threads.
 * Start at {@link io.nokv.gateway.http.HttpListener}, which creates an {@link io.nokv.gateway.http.Exchange} for each request.
 */
package io.nokv.gateway.http;
