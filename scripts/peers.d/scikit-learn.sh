#!/usr/bin/env bash
# Adds the libraries that train models and write workbooks to the environment of python.sh. They go
# into a directory of their own, so that the other tests show that the package works without them.
source "$(dirname "${BASH_SOURCE[0]}")/common"

# NumPy comes from that environment, so the other dependencies are listed too.
requirements=(
	scikit-learn==1.10.0 xgboost-cpu==3.4.1 lightgbm==4.7.0 skl2onnx==1.21.0
	openpyxl==3.1.5 xlsxwriter==3.3.8
	cloudpickle==3.1.3 et-xmlfile==2.0.0 joblib==1.6.0 ml-dtypes==0.7.0 narwhals==2.31.0
	onnx==1.24.0 protobuf==7.37.1 scipy==1.18.1 threadpoolctl==3.8.0
)
debian libgomp1
fill() {
	"$programs/python/bin/uv" pip install -q --no-cache --no-deps \
		--python "$programs/python/bin/python" --target "$1" "${requirements[@]}"
}
provide scikit-learn "${requirements[*]}" fill
