using Netcd.Conformance.Packages.Chart;
using Netcd.Conformance.Packages.Images;

namespace Netcd.Conformance.Packages;

/// <summary>The tests of the images and the chart share one build and one API server.</summary>
[CollectionDefinition(nameof(SharedImages))]
public sealed class SharedImages : ICollectionFixture<BuiltImages>, ICollectionFixture<ImagePlane>;
