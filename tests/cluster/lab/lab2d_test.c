/* tests/cluster/lab/lab2d_test.c - MIT 6.824 lab 2D, log compaction, on real processes. */
#include "tests/harness/lab/lab_live.h"
#include "tests/harness/lab/lab_tests.h"
#include "tests/harness/sizes.h"

int main(int argc, char **argv)
{
    enum { QUICK_TESTS = 2 };
    size_t first = SHORT_OR_LONG(0, QUICK_TESTS), end = SHORT_OR_LONG(QUICK_TESTS, COUNT(lab_2d));
    return lab_main("lab 2D", lab_2d + first, end - first, argc, argv);
}
