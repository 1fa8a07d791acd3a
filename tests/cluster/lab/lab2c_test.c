/* tests/cluster/lab/lab2c_test.c - MIT 6.824 lab 2C, persistence, on real processes. */
#include "tests/harness/lab/lab_live.h"
#include "tests/harness/lab/lab_tests.h"
#include "tests/harness/sizes.h"

int main(int argc, char **argv)
{
    TESTS_IN(MEDIUM_RUN, "TestPersist*");
    TESTS_IN(LONG_RUN, "*"); /* these take half a minute each */
    return lab_main("lab 2C", lab_2c, COUNT(lab_2c), argc, argv);
}
