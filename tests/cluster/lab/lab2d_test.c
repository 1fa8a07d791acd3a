/* tests/cluster/lab/lab2d_test.c - MIT 6.824 lab 2D, log compaction, on real processes. */
#include "tests/harness/lab/lab_live.h"
#include "tests/harness/lab/lab_tests.h"
#include "tests/harness/sizes.h"

int main(int argc, char **argv)
{
    TESTS_IN(MEDIUM_RUN, "TestSnapshotBasic2D", "TestSnapshotInstall2D");
    TESTS_IN(LONG_RUN, "*");
    return lab_main("lab 2D", lab_2d, COUNT(lab_2d), argc, argv);
}
