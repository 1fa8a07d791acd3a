/* tests/cluster/lab/lab2c_test.c - MIT 6.824 lab 2C, persistence, on real processes. */
#include "tests/harness/lab/lab_live.h"
#include "tests/harness/lab/lab_tests.h"
#include "tests/harness/sizes.h"

int main(int argc, char **argv)
{
    enum { QUICK_TESTS = 3 }; /* the others take half a minute each */
    size_t first = SHORT_OR_LONG(0, QUICK_TESTS), end = SHORT_OR_LONG(QUICK_TESTS, COUNT(lab_2c));
    return lab_main("lab 2C", lab_2c + first, end - first, argc, argv);
}
