/* node/storage/database_layout.h - checks the structure of an LMDB file. Reading all records is not
 * enough to find damage, because readers ignore a page's free space and the list of free pages. The
 * next writer trusts both.
 * Owns   the description of LMDB's file format (data version 1), which lmdb.h does not export.
 * Leaves keys and values to database_survey() in node/storage/database.h.
 *
 * We check LMDB's pages, and catch its signals. LMDB has no checksums and no function that
 * verifies a file, but a peer must report damage instead of crashing or copying it. */
#ifndef NODE_STORAGE_DATABASE_LAYOUT_H
#define NODE_STORAGE_DATABASE_LAYOUT_H

#include "base/base.h"
#include "base/err.h"

enum { DATABASE_META_PAGES = 2, DATABASE_DEPTH_MAX = 32 };

/* Return ERR_SYSTEM if the LMDB library that is loaded may write another format. */
err_t database_layout_check_library(void);
/* Check that all headers and counts fit the contents, and that each page is either free or used
 * exactly once. Return 0 or an errno value, which is EDAMAGED if the check fails. */
int database_layout_check(int fd, uint64_t bytes);

#endif
