# Build, test and install Ringside. Each build variant has its own folder: make VARIANT=asan.
#   make run   installs missing packages, builds Ringside and opens the dashboard with five peers, or runs them headless
#   make test  installs missing packages, builds Ringside and runs the short tests
#   make deps  only installs the packages that Ringside needs; then `make` builds it
#   make test-all  is like `make test`, but also runs the medium tests
#   make test-long  runs the searches, and the tests with browsers and other people's programs
#   make coverage  shows how many lines of the product `make test` and `make test-all` execute; needs gcovr
#   make bench  builds and runs ringside-bench; ARGS="--json commit-1" are its arguments
#   make explore  tries every order of events on the Raft core; ARGS="--peers 2" sets the bounds
#   make fuzz  runs libFuzzer for FUZZ_TIME seconds on each fuzz target; needs clang 22
#   make playground  builds the lessons and the simulator as one web page; needs Emscripten. See also `make site`
#   make install, make deb  install Ringside under PREFIX, or build a Debian package
#   make dist  builds an archive that needs only glibc, and runs from any folder
# CC, CFLAGS, CPPFLAGS, LDFLAGS, LDLIBS, AR and PKG_CONFIG have their usual meanings (docs/install.md).
VARIANT ?= release
BUILD   ?= build
OUT     := $(BUILD)/$(VARIANT)
PREFIX  ?= /usr/local
DESTDIR ?=
PKG_CONFIG ?= pkg-config

CPUS := $(shell scripts/cpu_count.sh)
# Use all CPUs, unless the user chooses -j. `make clean all` and `make format lint` must run serially.
ifeq ($(MAKELEVEL)$(filter clean format,$(MAKECMDGOALS)),0)
MAKEFLAGS += -j$(CPUS) --no-builtin-rules
endif

WARNINGS := -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion -Wstrict-prototypes \
            -Wmissing-prototypes -Wno-missing-braces -Wpointer-arith -Wcast-qual -Wwrite-strings -Wvla \
            -Wformat=2 -Werror=implicit
FLAGS.release := -O2 -g1
FLAGS.debug   := -O0 -g3
FLAGS.asan    := -O1 -g1 -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer
FLAGS.tsan    := -O1 -g1 -fsanitize=thread
FLAGS.coverage := -O1 -g1 --coverage
ifeq ($(FLAGS.$(VARIANT)),)
$(error VARIANT is '$(VARIANT)'; it can be release, debug, asan, tsan or coverage)
endif

# The libraries by their names for pkg-config, and the Debian packages that the program and its tests need.
LIBRARIES     := lmdb ncursesw jansson libseccomp libmnl libxxhash zlib
PACKAGES      := libc6-dev pkgconf liblmdb-dev libncurses-dev libjansson-dev libseccomp-dev libxxhash-dev \
                 libmnl-dev zlib1g-dev uthash-dev
SHORT_TEST_PACKAGES  := libcmocka-dev python3
MEDIUM_TEST_PACKAGES := bubblewrap $(if $(shell command -v g++),,g++)

# Only recipes expand these variables, so pkg-config runs after the packages are installed. Fused floating-point
# operations would give a seed different results on different CPUs. The tests use the objects as a shared library,
# and the flags after -fPIC keep that from slowing down the program.
DIALECT        = -std=gnu23 -ffp-contract=off -D_GNU_SOURCE -I. --embed-dir=. --embed-dir=$(OUT)
LANGUAGE_FLAGS = $(DIALECT) $(shell $(PKG_CONFIG) --cflags $(LIBRARIES))
SHAREABLE      = -fPIC -fno-semantic-interposition -ftls-model=initial-exec
COMPILE = $(CC) $(LANGUAGE_FLAGS) $(WARNINGS) $(SHAREABLE) $(FLAGS.$(VARIANT)) $(LEVEL) $(CPPFLAGS) $(CFLAGS)
LINK    = $(CC) $(FLAGS.$(VARIANT)) $(CFLAGS) $(LDFLAGS)
LIBS    = $(shell $(PKG_CONFIG) --libs $(LIBRARIES)) -lm $(LDLIBS)
TEST_LIBS = $(shell $(PKG_CONFIG) --libs cmocka) $(LIBS)

FOLDERS := base shm node host check fault cluster replay viz ctl
PRELOAD_SOURCES := $(wildcard host/preload/*.c)
SOURCES := $(filter-out ctl/main.c $(PRELOAD_SOURCES),$(sort $(shell find $(FOLDERS) -name '*.c')))
OBJECTS := $(SOURCES:%.c=$(OUT)/%.o)
ENVIRONMENT := $(OUT)/tests/harness/environment.o
HARNESS := $(filter-out $(ENVIRONMENT),$(patsubst %.c,$(OUT)/%.o,$(wildcard tests/harness/*.c tests/harness/*/*.c)))
PROGRAM := $(OUT)/ringside
BENCH   := $(OUT)/ringside-bench
EXPLORE := $(OUT)/ringside-explore
TEST_SOURCES    := $(sort $(shell find tests -name '*_test.c'))
BENCH_SOURCES   := $(filter-out %_test.c,$(wildcard tests/bench/*.c))
EXPLORE_SOURCES := $(filter-out %/main.c %_test.c,$(wildcard tests/explore/*.c))

# Compiling takes half of `make test`, and -O1 takes two thirds of the time of -O2. -Og takes about half. So only the
# code in which the benchmarks spend their time gets -O2.
ifeq ($(VARIANT),release)
objects_in = $(filter $(1:%=$(OUT)/%/%),$(OBJECTS))
$(call objects_in,viz replay host base/words check/stall cluster/live/control fault/plan fault/random fault/syntax \
                  node/bugs): LEVEL := -O1
$(call objects_in,ctl viz/export viz/input replay/explain replay/migration replay/plan cluster/sim/investigate \
                  fault/result host/server): LEVEL := -Og
endif

# Most child processes end with _exit, which would lose their line counts.
ifeq ($(VARIANT),coverage)
COVERAGE_EXIT := $(OUT)/tests/tools/coverage_exit.o
LINK += -Wl,--wrap=_exit
endif

# The fuzz targets (tests/fuzz/fuzz.h). FUZZ can be a subset of this list. tests/fuzz/fuzz_test.c runs a short version.
FUZZ      ?= plan history control wire ring trace reports region
FUZZ_TIME ?= 60
FUZZ_CC   ?= clang-22
FUZZ_OUT  := $(BUILD)/fuzz
FUZZ_FLAGS  = $(LANGUAGE_FLAGS) $(WARNINGS) -O1 -g -fno-omit-frame-pointer \
              -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all
FUZZ_TARGETS := $(filter-out tests/fuzz/libfuzzer.c %_test.c,$(wildcard tests/fuzz/*.c))

.PHONY: all run test check tests test-all test-medium test-long test-threads test-arm64 coverage museum mutants campaign \
        kills rewrite pictures screenshot bench benchmarks explore fuzz fuzz-cc packages deps tidy lint format install deb \
        dist playground site bench-playground emcc clean
all: deps $(PROGRAM)

run: all
	@scripts/run.sh $(PROGRAM)

# Run the tests of VARIANT, JOBS programs at a time. TESTS="kv check/" runs only kv_test.c and the folder
# tests/check, with their medium tests, and TESTS=course:correct runs one test. SKIP leaves programs or folders out.
# UPTIME=SECONDS runs them as if the machine had booted SECONDS ago, and SLOW=SECONDS lists the tests that take so long.
# Many programs sleep most of the time, so several run on each CPU. They use the system's Python, because wrappers such
# as pyenv start slowly. Some compile the product's sources with CC.
export CC
JOBS ?= $(shell expr 3 '*' $(CPUS))
RUN_TESTS = PATH="$$(realpath $(OUT))/python:$$PATH" \
            scripts/run_tests.py --suite $@ --build $(OUT) $(SKIP:%=--skip %) $(TESTS)

test test-all test-medium test-long: all
test test-all test-medium test-long test-threads: | $(OUT)/python
	+@programs=$$($(RUN_TESTS) --list) && $(MAKE) -s $$programs
	@$(RUN_TESTS) --jobs $(JOBS) $(UPTIME:%=--uptime %) $(SLOW:%=--slow %)
$(OUT)/python: | $(OUT)
	@mkdir $@ && ln -s /usr/bin/python3 $@

# Folders have these two names, so make would otherwise do nothing, and succeed.
check tests: test
GOALS := $(patsubst check,test,$(patsubst tests,test,$(MAKECMDGOALS)))

# SUITES=test-long measures the long tests.
coverage:
	+@scripts/coverage.sh $(BUILD)/coverage $(FOLDERS)

test-arm64: all
	+@scripts/arm64.sh $(PROGRAM)

# Run every kind of test against every bug in the museum, and print a table. NAMES="sync-rpc ..." selects bugs.
museum: all $(EXPLORE)
	@scripts/museum.sh $(PROGRAM) $(NAMES)

# Change one thing at a time in examples/raft.py and tests/course, and run seeds on each mutant. See ARGS=--help.
mutants: all
	@tests/mutants/mutants.py --ringside $(PROGRAM) --output $(BUILD)/mutants $(ARGS)
	$(if $(ARGS),,@tests/mutants/wrong_steps.py $(PROGRAM) && tests/mutants/lab_steps.py $(PROGRAM))

# Test for CAMPAIGN_TIME seconds: new seeds, exploration, plans and fuzzing.
CAMPAIGN_TIME ?= 3600
campaign: all $(EXPLORE)
	+@scripts/campaign.sh $(PROGRAM) $(CAMPAIGN_TIME)

# Run plans/kills.plan with a thousand kills, and then in virtual time with 200 power failures.
kills: all
	@sed 's/^repeat .*/repeat 150/' plans/kills.plan | $(PROGRAM) run -
	@sed 's/^repeat .*/repeat 30/; s/^kill /power-cut /' plans/kills.plan | $(PROGRAM) sim -

# Regenerate known seeds, expected transcripts, screens, and the pictures and tables in docs/; review the diff.
REWRITES := recorded_numbers museum docs transcript safety viz viz_sliders viz_in_flight viz_play viz_client
rewrite: pictures $(REWRITES:%=$(OUT)/tests/%_test)
	@for t in $(REWRITES); do REWRITE=1 $(OUT)/tests/$${t}_test; done
	@REWRITE=1 tests/host/mutants.sh hardest_are_found
	@REWRITE=1 tests/host/transcripts.sh

# Regenerate the README's pictures by running Ringside.
pictures: all
	@scripts/pictures.sh $(PROGRAM) docs/pictures

# Regenerate the pictures of web pages. This needs Chromium and Emscripten.
screenshot: all playground
	@scripts/screenshot.sh $(PROGRAM) $(PLAYGROUND) docs/pictures

bench: $(BENCH)
	@$(BENCH) $(ARGS)

# Run all benchmarks and update the table in docs/benchmarks.md. Use an idle machine, with jq and gnuplot.
benchmarks: $(BENCH)
	@command -v jq >/dev/null && command -v gnuplot >/dev/null || \
	    { echo "make benchmarks needs jq and gnuplot; type: sudo apt-get install jq gnuplot-nox" >&2; exit 1; }
	@$(BENCH) --json >$(OUT)/benchmarks.jsonl
	@scripts/benchmarks.sh $(OUT)/benchmarks.jsonl docs

explore: $(EXPLORE)
	@$(EXPLORE) $(ARGS)

# FUZZ="plan wire" selects targets.
fuzz: $(FUZZ_OUT)/ringside-fuzz
	@scripts/fuzz.sh $(FUZZ_OUT) $(JOBS) $(FUZZ_TIME) $(FUZZ)

packages:
	@echo $(PACKAGES) $(PACKAGES.test-all)

# Only these four goals install packages. The compiler is asked before dpkg, which does not know libraries from conda
# or a home folder. With TESTS, `make test` also runs medium tests.
INSTALLING_GOALS  := $(filter deps run test test-all,$(GOALS))
PACKAGES.test     := $(SHORT_TEST_PACKAGES) $(if $(TESTS),$(MEDIUM_TEST_PACKAGES))
PACKAGES.test-all := $(SHORT_TEST_PACKAGES) $(MEDIUM_TEST_PACKAGES)
QUOTED_CC  = '$(subst ','\'',$(CC) $(CPPFLAGS) $(CFLAGS))'
CHECK_DEPS = scripts/check_deps.sh $(QUOTED_CC) '$(PKG_CONFIG)' $(LIBRARIES)
TEST_NEEDS := $(if $(filter test test-%,$(GOALS)),cmocka python3 setpriv)
deps:
	@scripts/check_compiler.sh $(QUOTED_CC)
ifneq ($(INSTALLING_GOALS),)
	@scripts/install_packages.sh $$($(CHECK_DEPS) 2>/dev/null || echo $(PACKAGES)) \
	    $(sort $(foreach goal,$(INSTALLING_GOALS),$(PACKAGES.$(goal))))
	@scripts/check_compiler.sh --install $(QUOTED_CC)
endif
	@$(CHECK_DEPS) $(TEST_NEEDS)

$(PROGRAM): $(OUT)/ctl/main.o $(OUT)/ringside.a
	@$(LINK) $^ -o $@ $(LIBS)

# The benchmarks of `ringside check` run the program next to ringside-bench.
$(BENCH): $(BENCH_SOURCES:%.c=$(OUT)/%.o) $(OUT)/tests/harness/history_gen.o $(OUT)/ringside.a | $(PROGRAM)
	@$(LINK) $^ -o $@ $(LIBS)
$(OUT)/tests/bench_test: | $(BENCH)

# If libraft is installed, the benchmarks compare Ringside with it.
ifeq ($(shell $(PKG_CONFIG) --exists raft libuv 2>/dev/null && echo yes),yes)
$(BENCH): | $(BENCH)-libraft
endif
$(BENCH)-libraft: $(OUT)/tests/bench/libraft/peer.o $(OUT)/tests/bench/samples.o \
                  $(filter $(OUT)/base/%,$(OBJECTS)) $(COVERAGE_EXIT)
	@$(LINK) $^ -o $@ $(shell $(PKG_CONFIG) --libs raft libuv) $(LIBS)

$(EXPLORE): $(OUT)/tests/explore/main.o $(OUT)/explore.a $(OUT)/ringside.a
	@$(LINK) $^ -o $@ $(LIBS)
$(OUT)/tests/explore_test $(OUT)/tests/scripts_test: | $(EXPLORE)

# The linker takes only the objects that a program uses from these archives.
$(OUT)/ringside.a: $(OBJECTS) $(COVERAGE_EXIT)
$(OUT)/harness.a: $(HARNESS)
$(OUT)/explore.a: $(EXPLORE_SOURCES:%.c=$(OUT)/%.o)
%.a:
	@rm -f $@ && $(AR) rcs $@ $^

# One copy of the product serves all test programs, which saves most of the time and the space for linking them.
$(OUT)/tests/libringside.so: $(OBJECTS) $(COVERAGE_EXIT)
	@mkdir -p $(@D) && $(LINK) -shared -Wl,-soname,$(@F),-Bsymbolic-functions $^ -o $@ $(LIBS)

$(OUT): | deps
	@echo "compiling Ringside in $@"
	@mkdir -p $@

$(OUT)/%.o: %.c Makefile | deps $(OUT)
	@[ -d $(@D) ] || { mkdir -p $(@D) && echo "  $(<D)"; }
	@$(COMPILE) -MMD -MP -c $< -o $@

# Without the preprocessor, ccache 4.7 misses a change of an embedded file.
EMBEDDERS := $(shell grep -l '^.embed ' $(SOURCES) $(TEST_SOURCES))
$(EMBEDDERS:%.c=$(OUT)/%.o) $(EMBEDDERS:%.c=$(BUILD)/wasm/%.o): export CCACHE_NODIRECT := 1

# The program embeds these generated files. The compiler lists the other embedded files as it lists headers.
$(OUT)/host/go_build.o $(FUZZ_OUT)/host/go_build.o: $(OUT)/go_sources.bin
$(OUT)/node/bugs/bug_story.o $(FUZZ_OUT)/node/bugs/bug_story.o $(BUILD)/wasm/node/bugs/bug_story.o: $(OUT)/bug_plans.txt
GO_SOURCES := host/go/go.mod $(sort $(shell find host/go -name '*.s' -o -name '*.go' ! -name '*_test.go'))
$(OUT)/go_sources.bin: $(GO_SOURCES) $(dir $(GO_SOURCES)) | $(OUT)
	@for f in $(GO_SOURCES); do printf '%s\0' "$${f#host/go/}"; cat "$$f"; printf '\0'; done >$@
$(OUT)/host/process/preload.o $(FUZZ_OUT)/host/process/preload.o: $(OUT)/preload.so
$(OUT)/bug_plans.txt: $(sort $(wildcard plans/bugs/*.plan)) | $(OUT)
	@tail -v -n +1 $^ >$@

# This library runs inside users' programs, so no variant instruments it. It defines functions of libc, which
# _FORTIFY_SOURCE would define too.
PRELOAD_FLAGS = $(filter-out -fsanitize% --coverage -flto% -static%,$(CPPFLAGS) $(CFLAGS) $(LDFLAGS)) \
                -O2 -U_FORTIFY_SOURCE -fPIC -fvisibility=hidden -fno-builtin -ffunction-sections
$(OUT)/preload.so: $(PRELOAD_SOURCES) base/rng.c base/rng.h $(wildcard host/preload/*.h) Makefile | deps $(OUT)
	@$(CC) $(LANGUAGE_FLAGS) $(WARNINGS) $(PRELOAD_FLAGS) -shared -s -Wl,--gc-sections,-z,now $(filter %.c,$^) -o $@

# The test programs of all folders are linked into one. They are not optimized, so that they compile quickly. In a
# release build, they have no debug information, which would take most of the space.
$(HARNESS) $(ENVIRONMENT) $(FUZZ_TARGETS:%.c=$(OUT)/%.o) $(TEST_SOURCES:%.c=$(OUT)/%.o): \
    COMPILE += -O0 $(shell $(PKG_CONFIG) --cflags cmocka)
TEST_LDFLAGS := $(if $(filter release,$(VARIANT)),-s)
object_of = $(patsubst %.c,$(OUT)/%.o,$(filter %/$(1)_test.c,$(TEST_SOURCES)))
.SECONDEXPANSION:
$(OUT)/tests/%_test: $$(call object_of,$$*) $(ENVIRONMENT) $(OUT)/harness.a \
                     $$(if $$(findstring explore,$$*),$(OUT)/explore.a) $(OUT)/tests/libringside.so
	@$(LINK) $(TEST_LDFLAGS) -Wl,-rpath,'$$ORIGIN' $^ -o $@ $(TEST_LIBS)

# tests/fuzz/fake_cluster.c is linked before the library, because it replaces some of the library's functions.
$(OUT)/tests/fuzz_test: $(OUT)/tests/fuzz/fuzz_test.o $(ENVIRONMENT) $(FUZZ_TARGETS:%.c=$(OUT)/%.o) \
                        $(OUT)/ringside.a
	@$(LINK) $^ -o $@ $(TEST_LIBS)

# The tests of threads need few objects, so they build quickly for `make test-threads VARIANT=tsan`.
THREAD_FOLDERS := base shm node/storage host/disk host/process host/report host/shared
$(OUT)/threads.a: $(filter $(foreach folder,$(THREAD_FOLDERS),$(OUT)/$(folder)/%),$(OBJECTS)) $(COVERAGE_EXIT) \
                  $(patsubst %,$(OUT)/tests/harness/%.o,files group sandbox wording storage/test_store)
$(patsubst %,$(OUT)/tests/%_test,shm_stress snapshot_store synced_files): \
    $(OUT)/tests/%_test: $$(call object_of,$$*) $(ENVIRONMENT) $(OUT)/threads.a
	@$(LINK) $^ -o $@ $(TEST_LIBS)

fuzz-cc:
	@command -v $(FUZZ_CC) >/dev/null || \
	    { echo "make fuzz needs clang 22; type: sudo apt-get install clang-22 libclang-rt-22-dev" >&2; exit 1; }
$(FUZZ_OUT)/%.o: %.c Makefile | deps fuzz-cc
	@mkdir -p $(@D)
	@$(FUZZ_CC) $(FUZZ_FLAGS) -MMD -MP -c $< -o $@
$(FUZZ_OUT)/ringside.a: $(SOURCES:%.c=$(FUZZ_OUT)/%.o)
$(FUZZ_OUT)/ringside-fuzz: $(FUZZ_OUT)/tests/fuzz/libfuzzer.o $(FUZZ_TARGETS:%.c=$(FUZZ_OUT)/%.o) \
                           $(FUZZ_OUT)/ringside.a
	@$(FUZZ_CC) $(FUZZ_FLAGS) -fsanitize=fuzzer $^ -o $@ $(LIBS)

# The playground (docs/playground.md). The linker takes what it needs from an archive of these folders. Files that
# need Linux or one of its libraries are left out, and so are some unused ones, which saves time.
WASM_OUT   := $(BUILD)/wasm
PLAYGROUND := $(BUILD)/playground.html
WASM_PARTS := base/% node/% check/% fault/% cluster/sim/% replay/% viz/model/% viz/view/% ctl/playground/% \
              ctl/branch/% shm/clock.c viz/paint/diagram/message_position.c viz/export/selection.c viz/export/caption.c \
              viz/export/web/web_state.c ctl/learn/lessons.c ctl/learn/page_writer.c host/node/race_list.c \
              $(patsubst %,ctl/runner/%.c,failure_list plan_support recorder run_judge summary totals_store)
WASM_UNUSED := base/process/% node/main_loop.c fault/random/random_% cluster/sim/investigate/% \
               $(shell grep -lE 'include <(curses|lmdb|zlib|linux/)' $(SOURCES) /dev/null)
WASM_SOURCES := $(filter-out $(WASM_UNUSED),$(filter $(WASM_PARTS),$(SOURCES)))
WASM_HEADERS := $(addprefix $(WASM_OUT)/include/,jansson.h jansson_config.h xxhash.h uthash.h utlist.h)
EMCC = emcc -O1 -I$(WASM_OUT)/include

playground: $(PLAYGROUND)
	@echo "open $(PLAYGROUND) in a browser"

site: $(PLAYGROUND)
	@rm -rf $(BUILD)/site && install -D -m 644 $< $(BUILD)/site/index.html
	@echo "open $(BUILD)/site/index.html in a browser"

bench-playground: $(BENCH)-playground $(PLAYGROUND)
	@$< "$(abspath $(PLAYGROUND))"
$(BENCH)-playground: $(OUT)/tests/bench/playground/main.o $(OUT)/harness.a $(OUT)/ringside.a
	@$(LINK) $^ -o $@ $(TEST_LIBS)
# Without Emscripten, these long tests skip themselves.
$(OUT)/tests/playground_test $(OUT)/tests/one_judge_test: | $(if $(shell command -v emcc),playground)

emcc:
	@[ "$$(emcc -dumpversion 2>/dev/null | cut -d . -f 1)" -ge 4 ] 2>/dev/null || \
	    { echo "make playground needs Emscripten 4 or later; docs/playground.md says how to get it" >&2; exit 1; }
$(WASM_HEADERS): | deps emcc
	@mkdir -p $(@D) && ln -sf /usr/include/$(@F) $@
$(WASM_OUT)/jansson/LICENSE: | emcc
	@scripts/fetch_jansson.sh $(@D)
$(WASM_OUT)/libraries.o: $(WASM_OUT)/jansson/LICENSE | $(WASM_HEADERS)
	@echo '#include <xxhash.h>' >$(@D)/xxhash.c
	@echo '#define HAVE_STDINT_H 1' >$(@D)/include/jansson_private_config.h
	@$(EMCC) -w -r -DHAVE_CONFIG_H -DXXH_STATIC_LINKING_ONLY -DXXH_IMPLEMENTATION $(@D)/xxhash.c $(<D)/src/*.c -o $@
$(WASM_OUT)/%.o: %.c Makefile | $(WASM_HEADERS)
	@[ -d $(@D) ] || { mkdir -p $(@D) && echo "  $(<D) for WebAssembly"; }
	@$(EMCC) $(DIALECT) -include ctl/playground/emscripten_gaps.h -MMD -MP -c $< -o $@
$(WASM_OUT)/ringside.a: AR = emar
$(WASM_OUT)/ringside.a: $(WASM_SOURCES:%.c=$(WASM_OUT)/%.o)
# If malloc could fail, a full memory would look like a failed CHECK in a peer. The default stack of 64 KB is smaller
# than one struct run_result. With the stack below all data, an overflow leaves the memory, and stops at once.
$(WASM_OUT)/engine.js: $(WASM_OUT)/libraries.o $(WASM_OUT)/ringside.a
	@$(EMCC) -O2 $^ -o $@ -sSINGLE_FILE -sMODULARIZE -sEXPORT_NAME=Engine -sENVIRONMENT=worker -sFILESYSTEM=0 \
	    -sDYNAMIC_EXECUTION=0 -sWASM_BIGINT -sALLOW_MEMORY_GROWTH -sABORTING_MALLOC -sMAXIMUM_MEMORY=160MB \
	    -sSTACK_SIZE=5MB -Wl,--stack-first \
	    -sEXPORTED_FUNCTIONS=_playground_call -sEXPORTED_RUNTIME_METHODS=ccall
# The page is a copy of these libraries, so it carries their notices.
$(WASM_OUT)/licenses.txt: $(WASM_OUT)/jansson/LICENSE | $(WASM_HEADERS)
	@{ cat $<; sed -s -n '1,/\*\//p' $(@D)/include/*hash.h; } >$@
$(PLAYGROUND): $(WASM_OUT)/engine.js $(WASM_OUT)/licenses.txt $(wildcard ctl/playground/* viz/export/web/*) scripts/inline.py
	@scripts/inline.py ctl/playground/page.html $@ $(WASM_OUT)

# Check lengths and includes (fast). `make lint` also refuses circles between folders, and runs the linters.
tidy:
	@sh scripts/tidy.sh

# The static analyzer follows LINT_STEPS steps from each function. `make campaign` uses its default, which is slow.
# With LINT_SINCE=COMMIT, clang-tidy skips the product's files that have not changed since then.
LINT_STEPS ?= 20000
LINT_FLAGS  = $(LANGUAGE_FLAGS) -Xclang -analyzer-config -Xclang max-nodes=$(LINT_STEPS)
CODE = $(sort $(shell find $(FOLDERS) tests examples -name '*.[ch]'))
SCRIPTS = $(wildcard viz/export/web/*.js ctl/playground/*.js tests/ctl/playground/*.js)
node_modules: package.json package-lock.json
	@npm ci --loglevel error >/dev/null && touch $@
lint: tidy node_modules $(OBJECTS) $(OUT)/ctl/main.o
	@scripts/circles.sh $(filter %.o,$^)
	@clang-tidy-22 --version >/dev/null
	@clang-format-22 --dry-run -Werror $(CODE) $(SCRIPTS)
	@unformatted=$$(gofmt -l host examples tests) && [ -z "$$unformatted" ] || { echo "gofmt: $$unformatted"; exit 1; }
	@scripts/lint_scripts.sh
	@printf '%s\n' $(SOURCES) $(PRELOAD_SOURCES) ctl/main.c $(BENCH_SOURCES) $(EXPLORE_SOURCES) tests/explore/main.c | \
	    scripts/changed_sources.sh $(OUT) $(LINT_SINCE) | xargs -r -P $(CPUS) -n 1 \
	    sh -c 'clang-tidy-22 --quiet "$$@" -- $(LINT_FLAGS) 2>&1' clang-tidy | \
	    { ! grep -E 'warning:|error:'; }
	@scripts/lint_new.sh $(LINT_FLAGS)

format:
	@clang-format-22 -i $(CODE) $(SCRIPTS)
	@gofmt -w host examples tests

install: all
	install -D -m 755 $(PROGRAM) "$(DESTDIR)$(PREFIX)/bin/ringside"
	install -D -m 644 docs/ringside.1 "$(DESTDIR)$(PREFIX)/share/man/man1/ringside.1"
	install -D -m 644 ctl/completion/ringside.bash "$(DESTDIR)$(PREFIX)/share/bash-completion/completions/ringside"
	install -D -m 644 ctl/completion/ringside.zsh "$(DESTDIR)$(PREFIX)/share/zsh/site-functions/_ringside"
	install -D -m 644 ctl/completion/ringside.fish "$(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d/ringside.fish"
	find *.md LICENSE docs examples host/go plans -type f ! -name '*.pyc' | while read -r file; do \
	    mode=644; [ ! -x "$$file" ] || mode=755; \
	    install -D -m $$mode "$$file" "$(DESTDIR)$(PREFIX)/share/ringside/$$file" || exit 1; done

# dpkg-buildpackage writes to the source folder and its parent, so it gets a copy.
deb:
	@command -v dh >/dev/null || { echo "make deb needs some packages; type: sudo apt-get build-dep ./" >&2; exit 1; }
	@rm -rf $(BUILD)/deb && mkdir -p $(BUILD)/deb/ringside
	@cp -R $(filter-out build node_modules $(BUILD),$(wildcard *)) $(BUILD)/deb/ringside
	@cd $(BUILD)/deb/ringside && env -u MAKEFLAGS -u BUILD dpkg-buildpackage --build=binary --no-sign
	@rm -rf $(BUILD)/deb/ringside && ls $(BUILD)/deb/ringside_*.deb

dist: all $(PROGRAM)-dist
	+@scripts/dist.sh $(PROGRAM)-dist $(BUILD)/dist

# Unlike the newer RUNPATH, an RPATH also holds for the libraries that these libraries load.
$(PROGRAM)-dist: $(OUT)/ctl/main.o $(OUT)/ringside.a
	@$(LINK) -s -Wl,--disable-new-dtags,-rpath,'$$ORIGIN/../lib/ringside' $^ -o $@ $(LIBS)

clean:
	rm -rf $(BUILD)

.SECONDARY:
-include $(shell find $(OUT) $(FUZZ_OUT) $(WASM_OUT) -name '*.d' 2>/dev/null)
