/** The delays between the attempts of an operation: {@link io.nokv.base.retry.Backoff}. */
package io.nokv.base.retry;
