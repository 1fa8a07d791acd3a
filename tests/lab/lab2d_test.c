/* tests/lab/lab2d_test.c - MIT 6.824 lab 2D, log compaction, on real processes. */
#include "tests/harness/lab_live.h"
#include "tests/harness/lab_tests.h"

int main(int argc, char **argv)
{
    return lab_main("lab 2D", lab_2d, COUNT(lab_2d), argc, argv);
}
