/* tests/harness/go_toolchain.h - prepares a test that builds Go code. */
#ifndef TESTS_HARNESS_GO_TOOLCHAIN_H
#define TESTS_HARNESS_GO_TOOLCHAIN_H

/* Skip the test if Go is missing. Otherwise, keep Go's own cache, but give Ringside the private
 * folder `cache`, which must be an absolute path. */
void require_go_with_cache(const char *cache);
/* Do the same with a cache next to the program, in which all tests share their builds. */
void require_go_with_shared_cache(void);

#endif
