// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.style;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.google.errorprone.scanner.ScannerSupplier;
import com.uber.nullaway.NullAway;
import javax.tools.JavaCompiler;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerResult;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;

/**
 * Runs javac with Error Prone and NullAway in Maven's JVM, which loads and optimizes them once for all modules. As a
 * plug-in of javac, they would be loaded again for each compilation.
 */
public final class CheckingCompiler extends JavacCompiler {

    /** Error Prone has static caches for one compilation, so two at a time would replace each other's entries. */
    @Override
    public CompilerResult performCompile(CompilerConfiguration configuration) throws CompilerException {
        if (configuration.isFork()) {
            throw new CompilerException("fork: true (expected: false, since another JVM would run no checks)");
        }
        synchronized (CheckingCompiler.class) {
            return super.performCompile(configuration);
        }
    }

    @Override
    protected InProcessCompiler inProcessCompiler() {
        return new JavaxToolsCompiler() {
            @Override
            protected JavaCompiler newJavaCompiler() {
                return new ErrorProneJavaCompiler(BuiltInCheckerSuppliers.defaultChecks()
                        .plus(ScannerSupplier.fromBugCheckerClasses(NullAway.class)));
            }
        };
    }
}
