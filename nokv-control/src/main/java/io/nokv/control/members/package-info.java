/**
 * The members of a cluster, stored in the root region. A row states what a node is meant to be; the scheduler moves replicas and leaders until the
 * regions match. Ids are never reused.
 *
 * <pre>
 * rows in family LOCAL of the root
 * 'c'          text: the id of the cluster
 * 'm' u64:id   u8:1 varint:state bytes:address bytes:directory
 *            | u8:2 varint:state bytes:address bytes:directory bytes:note
 *            | u8:3 varint:state bytes:address bytes:directory bytes:note bytes:zone
 * </pre>
 */
package io.nokv.control.members;
