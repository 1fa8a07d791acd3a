/* tests/node/storage/file_layer_test.c - the kernel's file layer makes the system calls that sync.
 * The crash tests replace this layer, so they cannot notice a missing call. */
#include "node/storage/file_layer.h"
#include "tests/harness/group.h"

#include <errno.h>
#include <sys/uio.h>

static int write_flags;

/* This replaces the C library's function. */
ssize_t pwritev2(int fd, const struct iovec *parts, int count, off_t position, int flags)
{
    UNUSED(fd), UNUSED(count), UNUSED(position);
    write_flags = flags;
    return (ssize_t)parts[0].iov_len;
}

static void write_is_synced_on_request(void **state)
{
    UNUSED(state);
    for (int sync = 0; sync < 2; sync++) {
        const struct file_write write = { "a", 1, 0, sync };
        assert_int_equal(file_layer_kernel.write(NULL, -1, &write), 0);
        assert_int_equal(write_flags, sync ? RWF_DSYNC : 0);
    }
}

static void syncs_return_the_errors_of_the_kernel(void **state)
{
    UNUSED(state);
    assert_int_equal(file_layer_kernel.sync(NULL, -1), EBADF);
    assert_int_equal(file_layer_kernel.sync_directory(NULL, "/proc"), EINVAL); /* it has no fsync */
}

int main(void)
{
    GROUP_TEST(write_is_synced_on_request);
    GROUP_TEST(syncs_return_the_errors_of_the_kernel);
    return group_run("file layer");
}
