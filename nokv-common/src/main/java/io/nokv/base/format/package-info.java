/** The storage formats, and the features that each of them adds. Start with {@link io.nokv.base.format.FormatFeature}. */
package io.nokv.base.format;
