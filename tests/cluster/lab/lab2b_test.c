/* tests/cluster/lab/lab2b_test.c - MIT 6.824 lab 2B, the log, on real processes. */
#include "tests/harness/lab/lab_live.h"
#include "tests/harness/lab/lab_tests.h"
#include "tests/harness/sizes.h"

int main(int argc, char **argv)
{
    TESTS_IN(MEDIUM_RUN, "*");
    return lab_main("lab 2B", lab_2b, COUNT(lab_2b), argc, argv);
}
