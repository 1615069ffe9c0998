/** The format and the rules of POSIX ACLs, which the namespace and the loader share. It has one class, {@link io.nokv.fsmeta.acl.PosixAcl}. */
package io.nokv.fsmeta.acl;
