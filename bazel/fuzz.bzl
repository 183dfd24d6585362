"""Fuzz targets: libFuzzer with --config=fuzz, a replay of the corpus as an ordinary test in every other build."""

load("//bazel:cc.bzl", "jfs_cc_binary")

def jfs_fuzz_target(name, deps, **kwargs):
    """The program NAME.cc, with `extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size)`.

    `bazel build --config=fuzz :NAME` gives the fuzzer. NAME_corpus_test runs every file in testdata/NAME
    once: inputs that once crashed the target stay there, so that each build tries them again.
    """
    corpus = native.glob(["testdata/%s/*" % name])
    linkopts = select({
        "//bazel:fuzz": ["-fsanitize=fuzzer"],
        "//conditions:default": [],
    })
    jfs_cc_binary(
        name = name,
        testonly = True,
        srcs = [name + ".cc"],
        linkopts = linkopts,
        deps = deps + ["//fuzz/replay:replay_main"],
        **kwargs
    )
    if corpus:
        # The program itself is the test: it runs each file that is named on its command line.
        native.sh_test(
            name = name + "_corpus_test",
            size = "small",
            srcs = [":" + name],
            args = ["$(location %s)" % file for file in corpus],
            data = corpus,
        )
